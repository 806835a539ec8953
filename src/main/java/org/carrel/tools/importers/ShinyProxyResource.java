package org.carrel.tools.importers;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.cli.conversion.ImportResult.Notes;

/// Reads the `ShinyProxy` resource of the ShinyProxy Operator. Its `spec` is an `application.yml` with a few more keys.
/// Source: `model/ShinyProxy.kt` in openanalytics/shinyproxy-operator.
final class ShinyProxyResource {
    private static final List<String> SERVER_KEYS = List.of(
            "image",
            "image-pull-policy",
            "replicas",
            "labels",
            "dns",
            "memory-request",
            "memory-limit",
            "cpu-request",
            "cpu-limit",
            "anti-affinity-required",
            "anti-affinity-topology-key",
            "kubernetes-pod-template-spec-patches",
            "kubernetes-service-patches");

    private ShinyProxyResource() {}

    /// Returns the `spec` of the first `ShinyProxy` resource, or the documents themselves if there is no such resource.
    static List<SettingsTree.Fields> unwrap(List<SettingsTree.Fields> documents, Notes notes) {
        List<SettingsTree.Fields> resources = new ArrayList<>(
                documents.stream().flatMap(ShinyProxyResource::items).toList());
        Optional<SettingsTree.Fields> first =
                resources.stream().filter(it -> hasKind(it, "ShinyProxy")).findFirst();
        if (!(first.flatMap(it -> it.get("spec")).orElse(null) instanceof SettingsTree.Fields spec)) return documents;
        if (first.orElseThrow().get("metadata").orElse(null) instanceof SettingsTree.Fields metadata)
            metadata.get("namespace")
                    .ifPresent(name -> notes.add(
                            name.where(),
                            "metadata.namespace was not imported; to run sessions there, set `kubernetes.namespace`"));
        resources.remove(first.orElseThrow());
        for (SettingsTree.Fields other : resources)
            notes.add(other.where(), "this resource was not imported: only the first ShinyProxy resource is read");
        return List.of(spec);
    }

    /// `kubectl get -o yaml` wraps the resources in a list.
    private static Stream<SettingsTree.Fields> items(SettingsTree.Fields document) {
        if (!hasKind(document, "List") || !(document.get("items").orElse(null) instanceof SettingsTree.Items list))
            return Stream.of(document);
        return list.items().stream()
                .filter(SettingsTree.Fields.class::isInstance)
                .map(SettingsTree.Fields.class::cast);
    }

    private static boolean hasKind(SettingsTree.Fields document, String kind) {
        return document.get("kind").orElse(null) instanceof SettingsTree.Text text
                && text.value().equals(kind);
    }

    static List<String> hosts(SpringSection spec) {
        return Stream.concat(spec.text("fqdn").stream(), spec.texts("additional-fqdns").stream())
                .distinct()
                .toList();
    }

    static void reportOtherKeys(SpringSection spec) {
        for (String key : SERVER_KEYS)
            spec.skip(
                    key,
                    key + " was not imported: it describes ShinyProxy's own server. To deploy Carrel, see"
                            + " docs/guide/kubernetes.md");
        spec.skip(
                "kubernetes-ingress-patches",
                "kubernetes-ingress-patches was not imported. If the patches"
                        + " restrict access or set up TLS, apply them to Carrel's ingress");
        spec.skip("app-namespaces", "app-namespaces was not imported: all sessions run in `kubernetes.namespace`");
    }
}
