package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The annotations that keep Argo CD from deleting an object that Carrel has created (ADR 82). With label tracking,
/// Argo CD takes every object with the label `app.kubernetes.io/instance` for a leftover of the Helm release.
/// See "Sync Options" and "Compare Options" in Argo CD's user guide.
enum PruneProtection {
    CLAIM("Prune=false,Delete=false"),
    /// Sessions still end when the whole application is deleted.
    SESSION("Prune=false");

    private final String syncOptions;

    PruneProtection(String syncOptions) {
        this.syncOptions = syncOptions;
    }

    Map<String, String> annotations() {
        return new TreeMap<>(Map.of(
                "argocd.argoproj.io/sync-options",
                syncOptions,
                "argocd.argoproj.io/compare-options",
                "IgnoreExtraneous"));
    }

    /// Returns the patch that protects the object, or empty if the object needs none.
    Optional<JsonNode> patchFor(JsonNode object) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        annotations().forEach((name, required) -> {
            String present = object.at("/metadata/annotations").path(name).asText();
            String merged = withOptions(present, required);
            if (!merged.equals(present))
                patch.withObject("/metadata/annotations").put(name, merged);
        });
        return patch.isEmpty() ? Optional.empty() : Optional.of(patch);
    }

    /// An option that an administrator has set, such as `Prune=confirm`, keeps its value.
    private static String withOptions(String present, String required) {
        List<String> names =
                Stream.of(present.split(",")).map(PruneProtection::nameOf).toList();
        Stream<String> missing = Stream.of(required.split(",")).filter(option -> !names.contains(nameOf(option)));
        return Stream.concat(Stream.of(present), missing)
                .filter(it -> !it.isEmpty())
                .collect(Collectors.joining(","));
    }

    private static String nameOf(String option) {
        return option.split("=", 2)[0].strip();
    }
}
