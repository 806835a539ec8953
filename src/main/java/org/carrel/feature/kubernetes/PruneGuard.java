package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.feature.kubernetes.client.KubernetesRefusal;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.jspecify.annotations.Nullable;

/// COMPAT(0.10.0): Adds [PruneProtection] to the claims and pods that earlier versions created. The search is repeated,
/// because a node of an earlier version may still create claims, and because the Role may gain its permissions later.
/// The node's own claim is protected here too, because an upgrade cannot change a StatefulSet's claim template.
final class PruneGuard implements AutoCloseable {
    private static final AlertType UNPROTECTED = AlertType.error(
                    "kubernetes.homes-unprotected",
                    "Argo CD could delete the homes that an earlier version created in the namespace {namespace}",
                    "Allow Carrel's Role to list and patch {resource}, or run `kubectl -n"
                            + " {namespace} annotate pvc --overwrite -l {selector} {annotations}`.")
            .per("namespace")
            .clusterWide();

    private static final int PAGE_SIZE = 200;
    private static final int MAX_PAGES = 1_000;

    private final NamespaceApi api;
    private final String podSelector;
    private final String claimSelector;
    private final Optional<String> stateClaim;
    private final Loop task;
    /// The path of one claim without protection. COMPAT(0.10.0): The Role of 0.10.0 cannot list claims, so this claim
    /// stands for all.
    private final AtomicReference<@Nullable String> sample = new AtomicReference<>();

    private volatile boolean hasUnprotectedHomes;

    PruneGuard(NamespaceApi api, KubernetesSettings settings, String node, Duration interval) {
        this.api = api;
        podSelector = PodNames.NODE_LABEL + "=" + node;
        claimSelector = pairs(PodNames.standardLabels(settings.installation(), "home"), ",");
        stateClaim = settings.stateClaim();
        task = Loop.every("prune-guard", interval, this::protectAll).onPlatformThread();
        task.start();
    }

    /// Takes note of an existing claim that a session is about to use. This method does not block.
    void inspect(JsonNode claim) {
        if (remember(claim)) task.request();
    }

    /// @return whether the claim is the first one found without protection
    private boolean remember(JsonNode claim) {
        // A claim that an administrator created may lack the labels, and the alert's command would not select it.
        return claim.at("/metadata/labels")
                        .path(PodNames.MANAGER_LABEL)
                        .asText()
                        .equals("carrel")
                && PruneProtection.CLAIM.patchFor(claim).isPresent()
                && sample.getAndSet(pathOf(HomeVolume.CLAIMS, claim)) == null;
    }

    private void protectAll() throws IOException, InterruptedException {
        try {
            protect(HomeVolume.CLAIMS, claimSelector, PruneProtection.CLAIM);
        } catch (KubernetesRefusal e) {
            if (!e.hasReason("Forbidden")) throw e;
        } finally {
            checkSample();
        }
        protect("pods", podSelector, PruneProtection.SESSION);
        if (stateClaim.isPresent()) annotate(stateClaim.get(), api.get(stateClaim.get()), PruneProtection.CLAIM);
    }

    private void checkSample() throws IOException, InterruptedException {
        String path = sample.get();
        hasUnprotectedHomes = path != null
                && api.find(path).flatMap(PruneProtection.CLAIM::patchFor).isPresent();
        if (!hasUnprotectedHomes) sample.compareAndSet(path, null);
    }

    private void protect(String collection, String selector, PruneProtection protection)
            throws IOException, InterruptedException {
        String next = "";
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            JsonNode page = api.get("%s?labelSelector=%s&limit=%s&continue=%s"
                    .formatted(collection, encoded(selector), PAGE_SIZE, encoded(next)));
            for (JsonNode object : page.path("items")) {
                if (protection == PruneProtection.CLAIM) remember(object);
                annotate(pathOf(collection, object), object, protection);
            }
            next = page.at("/metadata/continue").asText();
            if (next.isEmpty()) return;
        }
    }

    private void annotate(String path, JsonNode object, PruneProtection protection)
            throws IOException, InterruptedException {
        Optional<JsonNode> patch = protection.patchFor(object);
        if (patch.isPresent()) api.patch(path, patch.get());
    }

    Optional<Alert> alert() {
        if (!hasUnprotectedHomes) return Optional.empty();
        return Optional.of(UNPROTECTED.with(
                "namespace",
                api.namespace(),
                "resource",
                HomeVolume.CLAIMS,
                "selector",
                claimSelector,
                "annotations",
                pairs(PruneProtection.CLAIM.annotations(), " ")));
    }

    private static String pathOf(String collection, JsonNode object) {
        return collection + "/" + object.at("/metadata/name").asText();
    }

    private static String pairs(Map<String, String> values, String separator) {
        return values.entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue())
                .sorted()
                .collect(Collectors.joining(separator));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        task.close(Loop.SHORT_CLOSE_TIMEOUT);
    }
}
