package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.domain.Excerpts;
import org.carrel.domain.session.Termination;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher.WorkloadStatus;

/// Decides whether a pod's session has ended, and why.
final class PodEnds {
    private static final int KILLED = 137;
    private static final int MAX_DETAIL_LENGTH = 600;
    /// The kubelet retries every failed pull forever, but these answers from a registry will not change.
    private static final Pattern MISSING_IMAGE = Pattern.compile(
            "(?i)not found|manifest unknown|access denied|unauthorized|403 Forbidden|no basic auth credentials");

    private PodEnds() {}

    /// The order matters: an evicted pod is also deleted, and its app also has an exit status.
    static Optional<WorkloadStatus> of(PodState pod) {
        return disruption(pod)
                .or(() -> kubeletDecision(pod))
                .or(() -> pod.isDeleting() ? end(Cause.CANCELED, Message.EMPTY) : containerEnd(pod))
                .or(() -> startFailure(pod));
    }

    private static Optional<WorkloadStatus> disruption(PodState pod) {
        // The condition only announces a disruption, which Kubernetes may still abandon.
        boolean isStopping = pod.isDeleting()
                || pod.hasFailed()
                || pod.container(PodNames.APP_CONTAINER).has("terminated");
        if (!pod.hasCondition("DisruptionTarget") || !isStopping) return Optional.empty();
        JsonNode condition = pod.condition("DisruptionTarget");
        return switch (condition.path("reason").asText()) {
            case "EvictionByEvictionAPI" -> end(Cause.EVICTION, Message.EMPTY);
            case "PreemptionByScheduler" ->
                end(
                        Cause.EVICTION,
                        Message.of("kubernetes.preempted", "a pod with a higher priority needed its resources"));
            // An administrator can also taint a node that works.
            case "DeletionByTaintManager" ->
                end(pod.hasCondition("Ready") ? Cause.EVICTION : Cause.NODE_LOST, Message.EMPTY);
            case "DeletionByPodGC" -> end(Cause.NODE_LOST, Message.EMPTY);
            default -> end(Cause.EVICTION, message(condition));
        };
    }

    private static Optional<WorkloadStatus> kubeletDecision(PodState pod) {
        if (!pod.hasFailed()) return Optional.empty();
        return switch (pod.status().path("reason").asText()) {
            case "" -> Optional.empty();
            case "Evicted", "Preempting", "Terminated" -> end(Cause.EVICTION, message(pod.status()));
            case "DeadlineExceeded" -> end(Cause.TIME_LIMIT, Message.EMPTY);
            case "NodeLost" -> end(Cause.NODE_LOST, Message.EMPTY);
            default -> end(Cause.CANNOT_START, message(pod.status()));
        };
    }

    private static Optional<WorkloadStatus> containerEnd(PodState pod) {
        JsonNode app = pod.container(PodNames.APP_CONTAINER).path("terminated");
        if (!app.isMissingNode()) return exit(app, Message.EMPTY);
        // The sidecar exits with 0 after the app, whose status follows. After any other exit, the app is unreachable.
        JsonNode inside = pod.container(PodNames.INSIDE_CONTAINER).path("terminated");
        return inside.path("exitCode").asInt() == 0
                ? Optional.empty()
                : exit(
                        inside,
                        Message.of("kubernetes.sidecar-limit", "the limit was that of Carrel's sidecar container"));
    }

    private static Optional<WorkloadStatus> exit(JsonNode terminated, Message memoryDetail) {
        int status = terminated.path("exitCode").asInt();
        String reason = terminated.path("reason").asText();
        // The reason is also `OOMKilled` if the app survived the loss of a child and ended later by itself.
        if (reason.equals("OOMKilled") && status == KILLED) return end(Cause.MEMORY, memoryDetail);
        return switch (reason) {
            case "StartError" -> end(Cause.CANNOT_START, message(terminated));
            case "Unknown", "ContainerStatusUnknown" -> Optional.of(new WorkloadStatus.Vanished());
            default -> Optional.of(new WorkloadStatus.Exited(status));
        };
    }

    private static Optional<WorkloadStatus> startFailure(PodState pod) {
        if (pod.hasFailed())
            return end(Cause.CANNOT_START, Message.of("kubernetes.init-failed", "an init container of the pod failed"));
        return pod.waitingContainers().stream()
                .flatMap(waiting -> permanentProblem(waiting).stream())
                .findFirst();
    }

    private static Optional<WorkloadStatus> permanentProblem(JsonNode waiting) {
        Message message = message(waiting);
        return switch (waiting.path("reason").asText()) {
            case "ErrImagePull", "ImagePullBackOff" ->
                MISSING_IMAGE.matcher(message.text()).find()
                        ? end(
                                Cause.CANNOT_START,
                                Message.of(
                                        "kubernetes.no-image",
                                        "the image does not exist or needs a pull secret; {detail}",
                                        message))
                        : Optional.empty();
            case "InvalidImageName", "ErrImageNeverPull" -> end(Cause.CANNOT_START, message);
            // The kubelet also reports these reasons when the API server or the container runtime is slow.
            case "CreateContainerConfigError", "CreateContainerError" ->
                Stream.of("timed out", "deadline exceeded", "is reserved").anyMatch(message.text()::contains)
                        ? Optional.empty()
                        : end(Cause.CANNOT_START, message);
            default -> Optional.empty();
        };
    }

    static WorkloadStatus terminated(Cause cause, Message detail) {
        return new WorkloadStatus.Terminated(
                new Termination(cause, detail.mapText(it -> Excerpts.printable(it.strip(), MAX_DETAIL_LENGTH))));
    }

    private static Optional<WorkloadStatus> end(Cause cause, Message detail) {
        return Optional.of(terminated(cause, detail));
    }

    private static Message message(JsonNode node) {
        return Message.plain(node.path("message").asText());
    }
}
