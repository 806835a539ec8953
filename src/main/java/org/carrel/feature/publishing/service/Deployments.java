package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.LoopGroup;
import org.carrel.base.RandomBytes;
import org.carrel.base.Trigger;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.VersionHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Coordinates deployments on a gateway. It selects a node for the build, follows the build, and records the result.
/// Any gateway can follow any deployment, so a deployment survives the loss of the gateway that started it.
public final class Deployments implements AutoCloseable {
    /// How long to wait for a build node that does not respond but is not marked as unreachable. The timeout is
    /// long enough for Carrel to restart on that node.
    static final Duration BUILDER_TIMEOUT = Duration.ofSeconds(45);

    /// The time allowed after the wait and the build, for testing and distributing the release.
    private static final Duration EXTRA_TIME = Duration.ofMinutes(90);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(Deployments.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final Parts parts;
    private final LoopGroup followers = new LoopGroup();
    private final Map<String, Instant> unresponsiveSince = new ConcurrentHashMap<>();

    /// @param builds whether this node runs sessions, and can therefore build and test apps
    public record Parts(
            NodeName me,
            boolean builds,
            SynchronousAppStore shared,
            LiveDeployments live,
            PinRetention pins,
            SharedContent archives,
            PublishingRules rules,
            InstantSource time) {}

    public Deployments(Parts parts) {
        this.parts = parts;
    }

    /// Resumes following the deployments that were running when this gateway stopped.
    public void resume() {
        for (PublishedApp app : parts.shared().store().all())
            for (Deployment deployment : app.history().deployments()) if (deployment.runs()) follow(app, deployment);
    }

    Deployment start(PublishedApp app, AppVersion version, UserId by, boolean activates)
            throws PublishRefusal, InterruptedException {
        String id = RandomBytes.hex(8);
        Instant at = app.history().nextTime(parts.time().instant());
        BiFunction<Optional<NodeName>, Deployment.Outcome, Deployment> factory = (builder, outcome) ->
                new Deployment(id, app.history().sequenceAt(at), version.id(), by, at, activates, builder, outcome);
        Deployment deployment = version.release().isPresent()
                ? factory.apply(Optional.empty(), outcome(Deployment.State.SUCCEEDED, ""))
                : requestBuild(app.withoutKept(), factory);
        // An old version of a pin may be stored only outside the app's record.
        VersionHistory added = new VersionHistory(List.of(version), List.of(deployment));
        parts.shared().change(app, known -> known.with(known.history().merged(added)));
        if (deployment.runs()) follow(app, deployment);
        else parts.live().recordIfLive(app.guid(), deployment);
        return deployment;
    }

    private Deployment requestBuild(
            PublishedApp app, BiFunction<Optional<NodeName>, Deployment.Outcome, Deployment> factory)
            throws InterruptedException {
        Function<NodeName, Deployment> runningOn = node -> factory.apply(Optional.of(node), Deployment.Outcome.RUNNING);
        try {
            return runningOn.apply(buildNodes().offer((node, service) -> service.build(app, runningOn.apply(node))));
        } catch (PublishRefusal refused) {
            return factory.apply(
                    Optional.empty(),
                    outcome(Deployment.State.FAILED, "no server can build the app: " + refused.reason()));
        }
    }

    /// Follows a deployment in the background, so that the version goes live even if no client waits for it.
    private void follow(PublishedApp app, Deployment deployment) {
        followers.start(Loop.of("deployment-build", RETRY_DELAY, () -> {
            try {
                if (currentState(app, deployment).filter(Deployment::runs).isPresent()) {
                    pollBuilder(app, deployment, Integer.MAX_VALUE, PublishService.MAX_WAIT, false);
                    return Trigger.NOW;
                }
            } catch (PublishRefusal unwritten) {
                log.warn(
                        "could not track the deployment's progress id={} cause=\"{}\"",
                        deployment.id(),
                        unwritten.reason());
            }
            unresponsiveSince.remove(deployment.id());
            return Trigger.END;
        }));
    }

    private Optional<Deployment> currentState(PublishedApp app, Deployment deployment) {
        return parts.shared()
                .store()
                .find(app.guid())
                .flatMap(it -> it.history().deployment(deployment.id()));
    }

    /// Returns a deployment's progress; see `Publishing.await`.
    /// @param isClient whether the caller is the publishing client, which treats the result as final
    Publishing.Task task(PublishedApp app, Deployment deployment, int first, Duration wait, boolean isClient)
            throws PublishRefusal, InterruptedException {
        List<String> lines = deployment.runs() ? pollBuilder(app, deployment, first, wait, isClient) : List.of();
        PublishedApp known = parts.shared()
                .store()
                .find(app.guid())
                .orElseThrow(() -> new PublishRefusal(404, "the app was deleted"));
        Deployment now = currentState(app, deployment).orElse(deployment);
        if (!now.runs()) {
            // The client's next request can go to any gateway, so wait until the other gateways have the result.
            if (isClient) parts.shared().store().awaitReplication();
            List<String> all = BuildLog.read(now.outcome().log(), parts.archives());
            String last = summaryLine(known, now);
            lines = Stream.concat(all.stream().skip(first), first > all.size() ? Stream.empty() : Stream.of(last))
                    .toList();
        }
        return new Publishing.Task(known, now, lines, first + lines.size());
    }

    /// Asks the build node for the build's status. If the build has ended, records the result.
    /// @return the log lines of a running build
    private List<String> pollBuilder(
            PublishedApp app, Deployment deployment, int first, Duration wait, boolean isClient)
            throws PublishRefusal, InterruptedException {
        NodeName builder = deployment.builder().orElseThrow();
        Optional<PublishService.BuildStatus> status;
        try {
            status = others().at(builder).status(deployment.id(), first, wait);
            unresponsiveSince.remove(deployment.id());
        } catch (IOException unreachable) {
            if (shouldGiveUp(deployment, builder, isClient))
                giveUp(app, deployment, "the server " + builder + " stopped responding during the build", isClient);
            else Thread.sleep(PAUSE);
            return List.of();
        }
        if (status.isEmpty())
            giveUp(app, deployment, "Carrel was restarted on server " + builder + " during the build", isClient);
        else if (status.get().outcome().state() != Deployment.State.RUNNING)
            recordOutcome(app, deployment, status.get().outcome(), status.get().release());
        return status.map(PublishService.BuildStatus::lines).orElse(List.of());
    }

    /// Returns whether to give up on a build node that does not respond.
    ///
    /// After the deployment's deadline, any caller gives up. Before the deadline, only a request from the
    /// publishing client may give up. Otherwise, this gateway could record a failure while another gateway reaches
    /// the build node and reports success to the client.
    private boolean shouldGiveUp(Deployment deployment, NodeName builder, boolean isClient) {
        Instant now = parts.time().instant();
        Instant since = unresponsiveSince.computeIfAbsent(deployment.id(), _ -> now);
        return now.isAfter(deployment
                        .at()
                        .plus(parts.rules().builds().timeout().multipliedBy(2))
                        .plus(EXTRA_TIME))
                || isClient && (others().isUnreachable(builder) || now.isAfter(since.plus(BUILDER_TIMEOUT)));
    }

    private void giveUp(PublishedApp app, Deployment deployment, String reason, boolean isClient)
            throws PublishRefusal, InterruptedException {
        unresponsiveSince.remove(deployment.id());
        Deployment.State state = isClient ? Deployment.State.ABANDONED : Deployment.State.FAILED;
        recordOutcome(app, deployment, outcome(state, reason + ". Publish again"), Optional.empty());
    }

    private void recordOutcome(
            PublishedApp app, Deployment deployment, Deployment.Outcome outcome, Optional<Release> release)
            throws PublishRefusal, InterruptedException {
        parts.pins().update(app.guid(), parts.me());
        parts.shared().change(app, known -> {
            VersionHistory history = known.history();
            Optional<Deployment> running = history.deployment(deployment.id()).filter(Deployment::runs);
            return running.isPresent() ? known.with(history.ended(deployment, outcome, release)) : known;
        });
        parts.live().recordIfLive(app.guid(), deployment);
        parts.pins().update(app.guid(), parts.me());
    }

    private static Deployment.Outcome outcome(Deployment.State state, String error) {
        return new Deployment.Outcome(state, Message.plain(error), Optional.empty());
    }

    private static String summaryLine(PublishedApp app, Deployment deployment) {
        Optional<AppVersion> live = app.history().live();
        String stays =
                live.map(it -> "Version " + it.number() + " is still live.").orElse("No version is live.");
        Optional<AppVersion> version = app.history().version(deployment.version());
        if (!deployment.succeeded() || version.isEmpty()) return stays;
        String which = "Version " + version.get().number();
        return version.equals(live) ? which + " is live." : which + " is ready to preview. " + stays;
    }

    BuildNodes buildNodes() {
        return new BuildNodes(others(), parts.builds());
    }

    private PublishPeers others() {
        return parts.shared().others();
    }

    @Override
    public void close() {
        followers.close();
    }
}
