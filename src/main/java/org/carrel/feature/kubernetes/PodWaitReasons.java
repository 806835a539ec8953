package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Locale;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;

/// Tells a user why a pod is not running yet. Kubernetes' own messages are in the session's log.
final class PodWaitReasons {
    private static final int MAX_MESSAGE_LENGTH = 300;

    private PodWaitReasons() {}

    /// @param events the pod's events, oldest first. Only events report image downloads and mounts
    static Message of(PodState pod, List<JsonNode> events) {
        if (!pod.hasCondition("PodScheduled")) return unscheduled(pod.condition("PodScheduled"));
        if (pod.waitingContainers().stream()
                .anyMatch(it -> it.path("reason").asText().contains("ImagePull")))
            return Message.of(
                    "kubernetes.pull-failed", "The image could not be downloaded yet. Kubernetes keeps trying.");
        JsonNode latest = events.isEmpty() ? JsonNodeFactory.instance.missingNode() : events.getLast();
        if (message(latest).contains("Multi-Attach"))
            return Message.of(
                    "kubernetes.volume-in-use",
                    "Waiting for another machine to release your files. Stop your other sessions"
                            + " if this continues.");
        if (latest.path("type").asText().equals("Warning"))
            return Message.of(
                    "kubernetes.warning",
                    "Kubernetes reports a problem: {quote}",
                    Excerpts.printable(message(latest), MAX_MESSAGE_LENGTH));
        return latest.path("reason").asText().equals("Pulling")
                ? Message.of("kubernetes.pulling", "Downloading the image. This can take several minutes.")
                : Message.of("kubernetes.starting", "Kubernetes is starting the session.");
    }

    /// A pod that fits no machine keeps waiting, because an autoscaler may add one.
    private static Message unscheduled(JsonNode condition) {
        if (!condition.path("reason").asText().equals("Unschedulable"))
            return Message.of("kubernetes.scheduling", "Waiting for Kubernetes to assign a machine and storage.");
        String message = message(condition).toLowerCase(Locale.ROOT);
        if (message.contains("persistentvolumeclaim") || message.contains("persistent volumes to bind"))
            return Message.of("kubernetes.no-volume", "Waiting for a storage volume.");
        if (message.contains("volume node affinity") || message.contains("persistentvolume's node affinity"))
            return Message.of("kubernetes.volume-elsewhere", "Waiting for a machine that can reach your files.");
        if (message.matches(".*insufficient \\S*gpu.*"))
            return Message.of("kubernetes.no-gpu", "Waiting for a free GPU.");
        if (message.contains("insufficient memory"))
            return Message.of("kubernetes.no-memory", "Waiting for a machine with enough free memory.");
        if (message.contains("insufficient cpu"))
            return Message.of("kubernetes.no-cpu", "Waiting for a machine with enough free CPU cores.");
        return Message.of(
                "kubernetes.no-machine",
                "Waiting for a suitable machine: {quote}",
                Excerpts.printable(message(condition), MAX_MESSAGE_LENGTH));
    }

    private static String message(JsonNode node) {
        return node.path("message").asText();
    }
}
