package org.carrel.feature.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.kubernetes.client.ApiServers;
import org.carrel.feature.kubernetes.client.KubernetesRefusal;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.engine.Engine;
import org.carrel.launch.engine.Submission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs each session as one pod (docs/adr/0066).
final class KubernetesEngine implements Engine {
    private static final AlertType WATCH_FAILED = AlertType.error(
                    "kubernetes.watch-failed",
                    "Carrel cannot watch the pods in the namespace {namespace}: {cause}",
                    "Running sessions continue. Run `carrel check` to test the connection and the permissions.")
            .per("namespace")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(KubernetesEngine.class);
    /// Carrel has usually stopped the app already. The period is never 0, because the user's next pod could then start
    /// while an unreachable node still writes to the home.
    private static final int GRACE_SECONDS = 5;

    private final KubernetesSettings settings;
    private final String node;
    private final NamespaceApi api;
    private final PodWatch pods;
    private final PruneGuard pruneGuard;

    /// @param node the ID that distinguishes this node's pods from all others
    KubernetesEngine(KubernetesSettings settings, String node, PollIntervals intervals) throws IOException {
        this.settings = settings;
        this.node = node;
        api = new NamespaceApi(ApiServers.open(settings.kubeconfig(), settings.context()), settings.namespace());
        // The first list also warms up the client, so the first session does not pay for that.
        pods = new PodWatch(api, node, intervals);
        pruneGuard = new PruneGuard(api, settings, node, intervals.pruneGuard());
    }

    @Override
    public String name() {
        return KubernetesSettings.ENGINE;
    }

    @Override
    public Optional<String> problem(App app) {
        return app.runsInContainer() ? Optional.empty() : Optional.of("an app needs an `image` to run on Kubernetes");
    }

    @Override
    public String directory(SessionId id) {
        return SessionManifests.DIRECTORY;
    }

    @Override
    public Duration queueTimeout() {
        return settings.queueTimeout();
    }

    @Override
    public void submit(Submission submission) throws LaunchException, InterruptedException {
        SessionId id = submission.spec().id();
        PodCreation creation =
                new PodCreation(api, new SessionManifests(settings, node, submission), pruneGuard::inspect);
        TrackedPod pod = pods.track(id);
        try {
            creation.advance();
            pod.start(Optional.empty());
        } catch (LaunchException e) {
            pods.untrack(id);
            throw e;
        } catch (IOException e) {
            if (e instanceof KubernetesRefusal refusal && !refusal.isTemporary() && !creation.hasPod()) {
                pods.untrack(id);
                throw new LaunchException(PodCreation.explain(refusal), e);
            }
            log.warn("could not create a pod; Carrel tries again session={} cause={}", id, e.getMessage());
            pod.start(Optional.of(creation));
        }
    }

    @Override
    public void track(SessionId id, Owner user, Instant submittedAt) {
        pods.track(id).start(Optional.empty());
        pods.verify(id);
    }

    @Override
    public Optional<WorkloadStatus> status(SessionId id) {
        return pods.find(id).flatMap(TrackedPod::status);
    }

    @Override
    public Optional<WorkloadStatus> jobStatus(SessionId id) {
        return pods.find(id).flatMap(TrackedPod::jobStatus);
    }

    @Override
    public Optional<Instant> timeLimit(SessionId id) {
        return pods.find(id).flatMap(TrackedPod::timeLimit);
    }

    @Override
    public List<String> output(SessionId id, int lines) {
        return pods.find(id).map(pod -> pod.output(lines)).orElse(List.of());
    }

    @Override
    public List<String> jobOutput(SessionId id, int lines) {
        return pods.find(id).map(pod -> pod.jobOutput(lines)).orElse(List.of());
    }

    @Override
    public Set<SessionId> list() {
        return pods.sessions();
    }

    @Override
    public void remove(SessionId id) throws IOException, InterruptedException {
        pods.find(id).ifPresent(TrackedPod::stop);
        // An evicted pod keeps its own grace period.
        if (!pods.isDeleting(id))
            api.deleteIfExists("pods/" + PodNames.of(id) + "?gracePeriodSeconds=" + GRACE_SECONDS);
        // The garbage collector would wait for the pod, which stays as long as its node is unreachable.
        api.deleteIfExists("secrets/" + PodNames.of(id));
        pods.untrack(id);
    }

    @Override
    public List<Alert> activeAlerts() {
        Optional<Alert> watch =
                pods.problem().map(cause -> WATCH_FAILED.with("namespace", settings.namespace(), "cause", cause));
        return Stream.concat(watch.stream(), pruneGuard.alert().stream()).toList();
    }

    @Override
    public void close() {
        pruneGuard.close();
        pods.close();
        api.server().close();
    }
}
