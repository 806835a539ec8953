package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.feature.kubernetes.client.KubernetesRefusal;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a pod's log and warning events. The last copy is kept, because Kubernetes deletes the log with the pod.
final class PodOutput {
    private static final Logger log = LoggerFactory.getLogger(PodOutput.class);
    static final int FINAL_LINES = 10_000;
    private static final int SAVED_LINES = 1_000;
    private static final int SIDECAR_LINES = 10;
    private static final int MAX_WARNINGS = 10;

    private final NamespaceApi api;
    private final String pod;
    private final AtomicLong startedReads = new AtomicLong();
    private long keptRead;
    private volatile List<String> app = List.of();
    private volatile List<String> sidecar = List.of();
    private volatile List<JsonNode> events = List.of();

    PodOutput(NamespaceApi api, String pod) {
        this.api = api;
        this.pod = pod;
    }

    /// @return false if the app's log could not be read, but may still exist
    boolean refresh(int lines) throws InterruptedException {
        boolean isRead = false;
        try {
            long read = startedReads.incrementAndGet();
            keep(read, readLog(PodNames.APP_CONTAINER, Math.max(lines, SAVED_LINES), List.of()));
            isRead = true;
            sidecar = readLog(PodNames.INSIDE_CONTAINER, SIDECAR_LINES, sidecar);
        } catch (IOException e) {
            log.debug("could not read the log of a pod pod={} cause={}", pod, e.getMessage());
        }
        refreshEvents();
        return isRead;
    }

    /// A slow read must not replace a later one, which may have the last lines of a job.
    private synchronized void keep(long read, List<String> lines) {
        if (read < keptRead || lines.isEmpty()) return;
        keptRead = read;
        app = lines;
    }

    void refreshEvents() throws InterruptedException {
        try {
            events = api.events(pod);
        } catch (IOException e) {
            log.debug("could not read the events of a pod pod={} cause={}", pod, e.getMessage());
        }
    }

    List<JsonNode> events() {
        return events;
    }

    /// The app's lines come last, because a failure shows only the end of the log.
    List<String> lastLines(int count) {
        List<String> lines = new ArrayList<>(last(
                events.stream()
                        .filter(event -> event.path("type").asText().equals("Warning"))
                        .map(event ->
                                "Kubernetes: " + event.path("message").asText().replaceAll("\\p{Cntrl}", " "))
                        .distinct()
                        .toList(),
                MAX_WARNINGS));
        lines.addAll(sidecar);
        lines.addAll(app);
        return last(lines, count);
    }

    List<String> lastAppLines(int count) {
        return last(app, count);
    }

    private List<String> readLog(String container, int lines, List<String> previous)
            throws IOException, InterruptedException {
        try {
            List<String> read = api.log(pod, container, lines);
            // The kubelet sends this text with status 200 after it has removed the container.
            return read.isEmpty() || read.getFirst().startsWith("unable to retrieve container logs") ? previous : read;
        } catch (KubernetesRefusal refusal) {
            // The container has not started, or the pod was deleted.
            if (refusal.hasReason("BadRequest") || refusal.hasReason("NotFound")) return previous;
            throw refusal;
        }
    }

    private static List<String> last(List<String> lines, int count) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }
}
