package org.carrel.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.support.engines.KubernetesCluster;

/// Deletes what Argo CD would delete for the application `carrel` with label tracking. The rules are from "Resource
/// Tracking" and "Sync Options" in its user guide. The rule for a StatefulSet's claims is from its source code
/// (`gitops-engine/pkg/cache/references.go`). The objects that Helm installed stand for the application's manifests.
record ArgoCdRules(KubernetesCluster cluster) {
    private static final String KINDS = "namespaces,statefulsets,pods,pvc,secrets,configmaps,services,networkpolicies";

    List<String> prunableNames() throws Exception {
        return prunable().stream().map(ArgoCdRules::name).toList();
    }

    void prune() throws Exception {
        delete(prunable());
    }

    /// Argo CD repeats the search until nothing is left, so it also finds the objects that have lost their owner.
    void deleteApplication() throws Exception {
        List<JsonNode> objects;
        do {
            objects = managed().filter(it -> !hasOption(it, "Delete=false")).toList();
            delete(objects);
        } while (!objects.isEmpty());
    }

    private List<JsonNode> prunable() throws Exception {
        return managed()
                .filter(it -> !isInManifests(it) && !hasOption(it, "Prune=false"))
                .toList();
    }

    private Stream<JsonNode> managed() throws Exception {
        JsonNode all = cluster.json("get", KINDS, "--all-namespaces").get("items");
        boolean hasStatefulSet =
                all.valueStream().anyMatch(it -> it.path("kind").asText().equals("StatefulSet"));
        return all.valueStream()
                .filter(it -> isInManifests(it)
                        || it.at("/metadata/labels/app.kubernetes.io~1instance")
                                .asText()
                                .equals("carrel"))
                .filter(it -> it.at("/metadata/ownerReferences").isEmpty())
                .filter(it -> !(hasStatefulSet && name(it).matches("state-carrel-\\d+")));
    }

    private void delete(List<JsonNode> objects) throws Exception {
        for (JsonNode object : objects)
            cluster.kubectl(
                    "delete",
                    object.get("kind").asText(),
                    name(object),
                    "--cascade=foreground",
                    "--timeout=2m",
                    "--ignore-not-found",
                    "--namespace=" + object.at("/metadata/namespace").asText());
    }

    private static boolean isInManifests(JsonNode object) {
        return object.at("/metadata/annotations").has("meta.helm.sh/release-name");
    }

    private static boolean hasOption(JsonNode object, String option) {
        String options = object.at("/metadata/annotations/argocd.argoproj.io~1sync-options")
                .asText();
        return List.of(options.split(" *, *")).contains(option);
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }
}
