package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;
import java.util.Optional;
import org.carrel.base.Digests;
import org.carrel.domain.user.AccountId;

/// A user's persistent home, which Carrel never deletes. It belongs to the account, so a new user with the name of a
/// removed user gets an empty home.
record HomeVolume(KubernetesSettings settings, AccountId account) {
    static final String CLAIMS = "persistentvolumeclaims";

    private static final int HASH_BYTES = 10;
    private static final int MAX_READABLE_LENGTH = 24;
    private static final int MAX_AFFINITY_WEIGHT = 100;

    /// Returns the name of the claim, or of the directory in the shared claim. Never change this rule: every user
    /// would get a new, empty home.
    String name() {
        String readable = account.originalName().value().replaceAll("[^a-z0-9]", "-");
        return String.join(
                "-",
                settings.installation(),
                "home",
                readable.substring(0, Math.min(readable.length(), MAX_READABLE_LENGTH)),
                hash());
    }

    /// The path stays the same after a rename, because Python environments contain absolute paths.
    String path() {
        return "/home/" + account.originalName();
    }

    /// Returns the claim that Carrel creates, or empty if homes are in a shared claim.
    Optional<JsonNode> claim() {
        if (settings.homes().sharedClaim().isPresent()) return Optional.empty();
        ObjectNode claim = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = claim.putObject("metadata").put("name", name());
        PodNames.standardLabels(settings.installation(), "home").forEach(metadata.putObject("labels")::put);
        ObjectNode annotations = metadata.putObject("annotations").put("org.carrel.account", account.value());
        PruneProtection.CLAIM.annotations().forEach(annotations::put);
        ObjectNode spec = claim.putObject("spec");
        spec.putArray("accessModes").add("ReadWriteOnce");
        spec.withObject("/resources/requests").put("storage", settings.homes().size());
        settings.homes().storageClass().ifPresent(name -> spec.put("storageClassName", name));
        return Optional.of(claim);
    }

    void addTo(ObjectNode pod, ObjectNode container) {
        Optional<String> shared = settings.homes().sharedClaim();
        pod.withArray("/spec/volumes")
                .addObject()
                .put("name", "home")
                .putObject("persistentVolumeClaim")
                .put("claimName", shared.orElse(name()));
        ObjectNode mount = container
                .withArrayProperty("volumeMounts")
                .addObject()
                .put("name", "home")
                .put("mountPath", path());
        if (shared.isPresent()) mount.put("subPath", name());
        else addAffinity(pod);
    }

    /// Most volumes can be attached to only one node at a time, so the user's pods should run together. The affinity is
    /// not required: the scheduler would then leave a pod waiting for minutes after the user's other pod has gone.
    private void addAffinity(ObjectNode pod) {
        pod.withObject("/metadata/labels").put(PodNames.HOME_LABEL, hash());
        pod.withArray("/spec/affinity/podAffinity/preferredDuringSchedulingIgnoredDuringExecution")
                .addObject()
                .put("weight", MAX_AFFINITY_WEIGHT)
                .putObject("podAffinityTerm")
                .put("topologyKey", "kubernetes.io/hostname")
                .withObject("/labelSelector/matchLabels")
                .put(PodNames.HOME_LABEL, hash());
    }

    private String hash() {
        return HexFormat.of().formatHex(Digests.sha256(settings.installation() + "/" + account), 0, HASH_BYTES);
    }
}
