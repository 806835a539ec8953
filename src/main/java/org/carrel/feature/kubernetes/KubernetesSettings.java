package org.carrel.feature.kubernetes;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.json;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.ContainerReader;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.Container;

/// The `kubernetes` section of the settings (docs/guide/kubernetes.md).
/// @param installation the name that all nodes of one Carrel cluster share, which is part of the names of homes
/// @param uid the user ID and group ID of all sessions
/// @param stateClaim the API path of the claim that contains this node's state directory
record KubernetesSettings(
        String namespace,
        Optional<Path> kubeconfig,
        Optional<String> context,
        String insideImage,
        String installation,
        int uid,
        Duration queueTimeout,
        HomeStorage homes,
        Optional<ObjectNode> pod,
        Optional<String> stateClaim) {
    static final String ENGINE = "kubernetes";
    private static final int MAX_NAMESPACE_LENGTH = 63;
    /// Helm's limit for the name of a release.
    private static final int MAX_INSTALLATION_LENGTH = 53;
    private static final int MAX_NAME_LENGTH = 253;

    private static final Setting<Void> KUBERNETES =
            Setting.of(ENGINE, section()).scope(SettingScope.LOCAL).help("How this node runs sessions on Kubernetes.");
    private static final Setting<String> NAMESPACE = KUBERNETES
            .declare("namespace", parsedBy(name(MAX_NAMESPACE_LENGTH)))
            .describeDefault("required")
            .help("The namespace of sessions and homes. Keep Carrel's own pods and cluster key in another"
                    + " namespace.");
    private static final Setting<String> INSIDE_IMAGE = KUBERNETES
            .declare("inside-image", parsedBy(KubernetesSettings::image))
            .describeDefault("required")
            .help("Carrel's image, in the version that the node runs.");
    private static final Setting<String> KUBECONFIG = KUBERNETES
            .declare("kubeconfig", text())
            .describeDefault("the pod's service account")
            .help("The kubeconfig file of a node [outside the"
                    + " cluster](kubernetes.md#carrel-outside-the-cluster).");
    private static final Setting<String> CONTEXT = KUBERNETES
            .declare("context", text())
            .describeDefault("the current context")
            .help("The context in that file.");
    private static final Setting<String> INSTALLATION = KUBERNETES
            .declare("installation", parsedBy(name(MAX_INSTALLATION_LENGTH)))
            .byDefault("carrel")
            .help("The value of the label `app.kubernetes.io/instance`. Use the same value on all nodes. **If"
                    + " you change it, all users get new, empty homes.**");
    private static final Setting<Integer> UID = KUBERNETES
            .declare("uid", number(1, Integer.MAX_VALUE))
            .byDefault(1000)
            .help("The user ID and group ID of all sessions.");
    private static final Setting<Duration> QUEUE_TIMEOUT = KUBERNETES
            .declare("queue-timeout", duration(Duration.ofSeconds(1), Duration.ofDays(7)))
            .byDefault(Duration.ofMinutes(30))
            .help("How long a pod may wait before Carrel gives up, at most 7 days.");
    private static final Setting<ObjectNode> POD = KUBERNETES
            .declare("pod", json())
            .help("A [fragment](kubernetes.md#changing-the-pod) that is merged into every pod.");
    private static final Setting<String> STATE_CLAIM = KUBERNETES
            .declare("state-claim", parsedBy(KubernetesSettings::claimPath))
            .help("The claim of the node's own volume, as `NAMESPACE/NAME`, which Carrel [protects from Argo"
                    + " CD](kubernetes.md#protect-homes-from-argo-cd). The Helm chart sets it.");
    private static final Setting<Void> HOMES =
            KUBERNETES.declare("homes", section()).help("The volumes for home directories.");
    private static final Setting<String> STORAGE_CLASS = HOMES.declare("storage-class", parsedBy(name(MAX_NAME_LENGTH)))
            .describeDefault("the cluster's default")
            .help("The storage class of new homes.");
    private static final Setting<String> SIZE = HOMES.declare("size", parsedBy(KubernetesSettings::size))
            .byDefault("10Gi")
            .help("The size of new homes, as a Kubernetes quantity.");
    private static final Setting<String> SHARED_CLAIM = HOMES.declare("shared-claim", parsedBy(name(MAX_NAME_LENGTH)))
            .help("An existing ReadWriteMany claim that contains all homes.");

    static final SettingsSection<KubernetesSettings> SECTION = new SettingsSection<>(KUBERNETES) {

        @Override
        protected KubernetesSettings read(SectionReader top, Path base, Settings core) {
            SectionReader section = top.sectionOrEmpty(KUBERNETES);
            for (Setting<?> key : List.of(NAMESPACE, INSIDE_IMAGE))
                if (isSelected(core) && !section.has(key))
                    section.error(key, "is required because `node.engine` is `kubernetes`");
            return parse(section, base);
        }
    };

    /// Where homes are stored.
    /// @param size a Kubernetes quantity
    /// @param sharedClaim an existing claim that has a directory for each user, instead of one claim for each user
    record HomeStorage(Optional<String> storageClass, String size, Optional<String> sharedClaim) {}

    static boolean isSelected(Settings settings) {
        return settings.node().engine().equals(Optional.of(ENGINE));
    }

    static KubernetesSettings parse(SectionReader section, Path base) {
        if (!section.has(KUBECONFIG)) section.forbid(List.of(CONTEXT), "requires `kubernetes.kubeconfig`");
        var settings = new KubernetesSettings(
                section.find(NAMESPACE).orElse(""),
                section.file(KUBECONFIG, base),
                section.find(CONTEXT),
                section.find(INSIDE_IMAGE).orElse(""),
                section.get(INSTALLATION),
                section.get(UID),
                section.get(QUEUE_TIMEOUT),
                parseHomes(section.sectionOrEmpty(HOMES)),
                PodFragments.read(section, POD),
                section.find(STATE_CLAIM));
        if (settings.insideImage().startsWith(ContainerReader.PLACEHOLDER_PREFIX))
            section.warning(
                    INSIDE_IMAGE,
                    "is a placeholder left by `carrel import`; replace it with the name of Carrel's image");
        section.rejectUnknownKeys();
        return settings;
    }

    private static HomeStorage parseHomes(SectionReader section) {
        if (section.has(SHARED_CLAIM))
            section.forbid(List.of(STORAGE_CLASS, SIZE), "cannot be combined with `shared-claim`");
        var homes = new HomeStorage(section.find(STORAGE_CLASS), section.get(SIZE), section.find(SHARED_CLAIM));
        section.rejectUnknownKeys();
        return homes;
    }

    private static Function<String, String> name(int maxLength) {
        return text -> {
            if (text.length() <= maxLength && text.matches("[a-z0-9]([a-z0-9.-]*[a-z0-9])?")) return text;
            throw new InvalidValueException(
                    "must be a Kubernetes name of at most " + maxLength + " lowercase letters, digits and hyphens",
                    text);
        };
    }

    private static String claimPath(String text) {
        String[] parts = text.split("/", 2);
        if (parts.length != 2) throw new InvalidValueException("must have the form NAMESPACE/NAME", text);
        String namespace = name(MAX_NAMESPACE_LENGTH).apply(parts[0]);
        String claim = name(MAX_NAME_LENGTH).apply(parts[1]);
        return String.join("/", "/api/v1/namespaces", namespace, HomeVolume.CLAIMS, claim);
    }

    private static String image(String text) {
        if (Container.isImage(text)) return text;
        throw new InvalidValueException("must be the name of an image", text);
    }

    private static String size(String text) {
        if (text.matches("[1-9]\\d{0,5}(\\.\\d{1,3})?[MGT]i?")) return text;
        throw new InvalidValueException("must be a Kubernetes quantity such as 10Gi", text);
    }
}
