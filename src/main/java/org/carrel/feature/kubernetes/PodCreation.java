package org.carrel.feature.kubernetes;

import static org.carrel.feature.kubernetes.HomeVolume.CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.domain.text.Message;
import org.carrel.feature.kubernetes.client.KubernetesRefusal;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.carrel.launch.LaunchException;

/// Creates a session's objects in an order that is safe to interrupt and to repeat.
///
/// The pod comes first, but a scheduling gate holds it until its Secret exists. The Secret therefore always has an
/// owner, and the kubelet never has to retry its mount. If a delayed request creates the pod again after its session
/// has ended, nothing removes the gate, and that pod never runs.
final class PodCreation {
    /// The chart's script `copy-homes` overwrites the files in a claim that has this label.
    private static final String RESTORING_LABEL = "org.carrel.restoring";

    private final NamespaceApi api;
    private final SessionManifests manifests;
    private final Consumer<JsonNode> onExistingClaim;
    private Optional<JsonNode> metadata = Optional.empty();
    private boolean hasSecret;

    PodCreation(NamespaceApi api, SessionManifests manifests, Consumer<JsonNode> onExistingClaim) {
        this.api = api;
        this.manifests = manifests;
        this.onExistingClaim = onExistingClaim;
    }

    /// Runs the steps that have not succeeded yet.
    void advance() throws IOException, LaunchException, InterruptedException {
        if (metadata.isEmpty()) {
            ensureClaim();
            metadata = Optional.of(api.createOrGet("pods", manifests.pod()).path("metadata"));
        }
        if (!hasSecret) createSecret(metadata.get().path("uid").asText());
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withArray("/spec/schedulingGates")
                .addObject()
                .put("name", PodNames.GATE)
                .put("$patch", "delete");
        api.patch("pods/" + metadata.get().path("name").asText(), patch);
    }

    boolean hasPod() {
        return metadata.isPresent();
    }

    private void ensureClaim() throws IOException, LaunchException, InterruptedException {
        Optional<JsonNode> claim = manifests.claim();
        if (claim.isEmpty()) return;
        String name = claim.get().at("/metadata/name").asText();
        Optional<JsonNode> existing = api.find(CLAIMS + "/" + name);
        existing.ifPresent(onExistingClaim);
        JsonNode stored = existing.isPresent() ? existing.get() : api.createOrGet(CLAIMS, claim.get());
        if (stored.at("/metadata/labels").has(RESTORING_LABEL))
            throw new LaunchException(
                    Message.of(
                            "kubernetes.restoring",
                            "your home directory is not fully restored; try again later, or ask an administrator to finish restoring {claim}",
                            name),
                    null);
    }

    private void createSecret(String podUid) throws IOException, InterruptedException {
        try {
            api.create("secrets", manifests.secret(podUid));
        } catch (KubernetesRefusal e) {
            if (!e.hasReason("AlreadyExists")) throw e;
        }
        hasSecret = true;
    }

    /// Explains a refusal. Only the text distinguishes the causes, because all of them are `Forbidden`.
    static Message explain(KubernetesRefusal refusal) {
        String message = String.valueOf(refusal.getMessage());
        if (refusal.exceedsQuota())
            return Message.of(
                    "kubernetes.quota",
                    "the Kubernetes quota is used up; stop another session or try again later; {detail}",
                    message);
        if (message.contains("failed quota"))
            return Message.of(
                    "kubernetes.needs-limit",
                    "the Kubernetes quota requires a limit that the app does not set; {detail}",
                    message);
        if (message.contains("violates PodSecurity"))
            return Message.of(
                    "kubernetes.security-profile",
                    "the pod violates the security profile of its namespace; {detail}",
                    message);
        if (message.contains("in API group"))
            return Message.of("kubernetes.forbidden", "Carrel lacks a permission in Kubernetes; {detail}", message);
        return Message.of("kubernetes.refused", "Kubernetes refused the request; {detail}", message);
    }
}
