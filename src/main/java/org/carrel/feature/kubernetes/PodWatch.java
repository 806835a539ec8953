package org.carrel.feature.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.kubernetes.client.ApiServer;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of this node's pods, with one list and one watch. The list is repeated when the watch expires or
/// delivers nothing for a while, because a dead connection looks the same as an idle one.
final class PodWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PodWatch.class);
    /// A restart of the API server should not raise an alert.
    private static final int FAILURES_BEFORE_ALERT = 5;
    private static final int PAGE_SIZE = 500;

    private final NamespaceApi api;
    private final String selector;
    private final PollIntervals intervals;
    private final Loop loop;
    private int failures;
    // This object's lock guards the two maps, so that each tracked pod receives its states in order.
    private final Map<SessionId, PodState> pods = new HashMap<>();
    private final Map<SessionId, TrackedPod> tracked = new HashMap<>();
    private boolean hasListed;
    private volatile Optional<String> problem = Optional.empty();

    PodWatch(NamespaceApi api, String node, PollIntervals intervals) {
        this.api = api;
        this.intervals = intervals;
        selector = PodNames.NODE_LABEL + "=" + node;
        loop = Loop.of("kubernetes-watch", intervals.backoff(FAILURES_BEFORE_ALERT), this::watch)
                .start();
    }

    synchronized TrackedPod track(SessionId id) {
        TrackedPod pod = new TrackedPod(api, id, intervals);
        tracked.put(id, pod);
        Optional.ofNullable(pods.get(id)).ifPresent(pod::onState);
        return pod;
    }

    /// Looks up a tracked pod that is missing or was not completely created. Nothing is looked up before the first
    /// list, so a restart of Carrel does not cause one request for each session.
    synchronized void verify(SessionId id) {
        PodState pod = pods.get(id);
        if (hasListed && (pod == null || pod.isGated())) find(id).ifPresent(TrackedPod::requestLookup);
    }

    synchronized Optional<TrackedPod> find(SessionId id) {
        return Optional.ofNullable(tracked.get(id));
    }

    synchronized void untrack(SessionId id) {
        tracked.remove(id);
    }

    /// Leaves out the pods that are being deleted, because Kubernetes finishes that by itself.
    synchronized Set<SessionId> sessions() {
        return pods.keySet().stream().filter(id -> !isDeleting(id)).collect(Collectors.toSet());
    }

    synchronized boolean isDeleting(SessionId id) {
        PodState pod = pods.get(id);
        return pod != null && pod.isDeleting();
    }

    /// Returns why the copy is out of date.
    Optional<String> problem() {
        return problem;
    }

    private Trigger watch() throws InterruptedException {
        try (Subscription subscription = new Subscription(list())) {
            failures = 0;
            problem = Optional.empty();
            subscription.awaitEnd();
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted()) throw new InterruptedException();
            if (failures++ == 0)
                log.warn("could not watch pods namespace={} cause={}", api.namespace(), e.getMessage());
            if (failures >= FAILURES_BEFORE_ALERT) problem = Optional.of(String.valueOf(e.getMessage()));
        }
        return Trigger.pause(intervals.backoff(Math.min(failures, FAILURES_BEFORE_ALERT)));
    }

    /// @return the resource version of the list
    private String list() throws IOException, InterruptedException {
        Map<SessionId, PodState> listed = new HashMap<>();
        JsonNode page;
        String next = "";
        do {
            page = api.get(
                    "pods?labelSelector=" + encode(selector) + "&limit=" + PAGE_SIZE + "&continue=" + encode(next));
            for (JsonNode pod : page.path("items"))
                PodNames.sessionOf(pod).ifPresent(id -> listed.put(id, PodState.of(pod, false)));
            next = page.at("/metadata/continue").asText();
        } while (!next.isEmpty());
        replaceAll(listed);
        return page.at("/metadata/resourceVersion").asText();
    }

    private synchronized void replaceAll(Map<SessionId, PodState> listed) {
        pods.clear();
        pods.putAll(listed);
        hasListed = true;
        listed.forEach((id, state) -> find(id).ifPresent(pod -> pod.onState(state)));
        tracked.keySet().forEach(this::verify);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        loop.stop();
        List<TrackedPod> all;
        synchronized (this) {
            all = List.copyOf(tracked.values());
        }
        all.forEach(TrackedPod::stop);
    }

    /// One watch. Events that arrive after it has ended are ignored, because they may be older than the next list.
    private final class Subscription implements ApiServer.PodListener, AutoCloseable {
        private final Semaphore activity = new Semaphore(0);
        private final Runnable stop;
        private volatile boolean hasEnded;

        Subscription(String resourceVersion) throws IOException {
            stop = api.server().watchPods(api.namespace(), selector, resourceVersion, this);
        }

        void awaitEnd() throws InterruptedException {
            while (!hasEnded && activity.tryAcquire(intervals.relist().toMillis(), TimeUnit.MILLISECONDS))
                activity.drainPermits();
        }

        @Override
        public void onChange(JsonNode pod, boolean isDeleted) {
            PodState state = PodState.of(pod, isDeleted);
            synchronized (PodWatch.this) {
                if (hasEnded) return;
                PodNames.sessionOf(pod).ifPresent(id -> {
                    if (isDeleted) pods.remove(id);
                    else pods.put(id, state);
                    find(id).ifPresent(it -> it.onState(state));
                });
            }
            activity.release();
        }

        @Override
        public void onExpired() {
            hasEnded = true;
            activity.release();
        }

        @Override
        public void close() {
            hasEnded = true;
            stop.run();
        }
    }
}
