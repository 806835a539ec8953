package org.carrel.feature.kubernetes;

import static org.carrel.base.yaml.ValueType.json;
import static org.carrel.base.yaml.ValueType.section;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.config.AppKeys;
import org.carrel.config.ContainerReader;
import org.carrel.config.EngineSchema;
import org.carrel.domain.app.App;

/// The `kubernetes` section of an app or of an option.
final class KubernetesAppSchema implements EngineSchema {

    private static final Setting<Void> KUBERNETES =
            Setting.of(KubernetesSettings.ENGINE, section()).help("The settings of the app's pods.");
    private static final Setting<ObjectNode> POD = KUBERNETES
            .declare("pod", json())
            .help("A fragment for the pods of this app, or of this option of a [choice](choices.md). It is"
                    + " allowed only in the settings file, because a pod can mount any user's home.");

    @Override
    public Setting<Void> keys() {
        return KUBERNETES;
    }

    /// Stores each fragment under its full path, so that an option's fragment does not replace the app's.
    @Override
    public Map<String, String> readOptions(SectionReader section, boolean isTrusted) {
        if (!isTrusted) {
            section.forbid(
                    List.of(POD), "is allowed only in the settings file, because a pod can mount any home or Secret");
            return Map.of();
        }
        return PodFragments.read(section, POD)
                .map(pod -> Map.of(section.nameOf(POD), pod.toString()))
                .orElse(Map.of());
    }

    /// Returns the app's fragment, followed by those of the selected options in the alphabetical order of their
    /// choices.
    static List<JsonNode> fragments(Map<String, String> options) {
        return options.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(KubernetesAppSchema::belongsToOption)
                        .thenComparing(Comparator.naturalOrder())))
                .map(option -> PodFragments.parse(option.getValue()))
                .toList();
    }

    private static boolean belongsToOption(String path) {
        return path.matches(".*\\.choices\\..+\\.options\\..*");
    }

    @Override
    public void validate(App app, SectionReader section) {
        if (!app.runsInContainer() && !section.has(AppKeys.IMAGE))
            section.error(AppKeys.IMAGE, "is required for an app that runs on Kubernetes");
        app.launching().container().ifPresent(container -> {
            SectionReader settings = section.sectionOrEmpty(ContainerReader.CONTAINER);
            if (!container.volumes().isEmpty())
                settings.error(
                        ContainerReader.VOLUMES, "is not supported on Kubernetes; add the volumes to `kubernetes.pod`");
            if (!container.labels().isEmpty())
                settings.error(
                        ContainerReader.LABELS, "is not supported on Kubernetes; add the labels to `kubernetes.pod`");
            if (container.network().isPresent())
                settings.error(ContainerReader.NETWORK, "is not supported on Kubernetes; use a NetworkPolicy");
        });
    }
}
