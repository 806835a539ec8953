package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A gateway's side of deployments: finds a machine that builds, follows it, and writes down what came of it. Any
/// gateway can do so for any deployment, so none is lost with the one that began it.
public final class Deployments implements AutoCloseable {
    /// of a builder that the cluster doesn't call unreachable: longer than a restart takes
    static final Duration SILENCE_MOST = Duration.ofSeconds(45);

    /// beyond the time of a build, for its trial and its way to the others
    private static final Duration BEYOND = Duration.ofMinutes(90);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /// whose objections are told
    private static final int NAMED_MOST = 3;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Logger log = LoggerFactory.getLogger(Deployments.class);

    private final Parts parts;
    private final ExecutorService followers = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, Instant> silentSince = new ConcurrentHashMap<>();

    /// @param builds whether this node runs sessions, and so can build and try
    public record Parts(
            NodeName me,
            boolean builds,
            SharedBook shared,
            ArchiveStore archives,
            PublishingRules rules,
            InstantSource time) {}

    public Deployments(Parts parts) {
        this.parts = parts;
    }

    /// Follows those that ran when this gateway was last here.
    public void resume() {
        for (PublishedApp app : parts.shared().book().all())
            for (Deployment deployment : app.history().deployments()) if (deployment.runs()) follow(app, deployment);
    }

    Deployment begin(PublishedApp app, AppVersion version, UserId by, boolean activates)
            throws PublishRefusal, InterruptedException {
        String id = HexFormat.of().toHexDigits(RANDOM.nextLong());
        Instant at = app.history().nextTime(parts.time().instant());
        BiFunction<Optional<NodeName>, Deployment.Outcome, Deployment> made = (builder, outcome) ->
                new Deployment(id, app.history().nextSequence(), version.id(), by, at, activates, builder, outcome);
        Deployment deployment = version.release().isPresent()
                ? made.apply(Optional.empty(), outcome(Deployment.State.SUCCEEDED, ""))
                : ordered(app, made);
        parts.shared().change(app, known -> known.with(known.history().with(deployment)));
        if (deployment.runs()) follow(app, deployment);
        return deployment;
    }

    private Deployment ordered(PublishedApp app, BiFunction<Optional<NodeName>, Deployment.Outcome, Deployment> made)
            throws InterruptedException {
        List<String> objections = new ArrayList<>();
        for (NodeName builder : builders()) {
            Deployment deployment = made.apply(Optional.of(builder), Deployment.Outcome.RUNNING);
            try {
                Optional<String> objection = others().at(builder).build(app, deployment);
                if (objection.isEmpty()) return deployment;
                if (objections.stream().noneMatch(it -> it.endsWith(objection.get())))
                    objections.addFirst("on " + builder + ", " + objection.get());
            } catch (IOException unheard) {
                objections.add(builder + " is not responding or runs an older version of Carrel");
            }
        }
        String why = objections.isEmpty()
                ? "no server is accepting new sessions right now; contact an administrator"
                : objections.stream().limit(NAMED_MOST).collect(Collectors.joining("; "));
        return made.apply(Optional.empty(), outcome(Deployment.State.FAILED, "no server can build the app: " + why));
    }

    /// This one first: it is likely to have the bundle.
    private List<NodeName> builders() {
        return Stream.concat(
                        others().view().nodes().stream()
                                .filter(it -> parts.builds() && !it.draining())
                                .map(NodeFacts::name),
                        others().answering().stream()
                                .filter(node -> node.state().takesSessions())
                                .filter(node -> node.hint()
                                        .filter(it -> it.roles().contains("agent"))
                                        .isPresent())
                                .map(OtherNode::name))
                .toList();
    }

    /// A client need not wait for its version to go live.
    private void follow(PublishedApp app, Deployment deployment) {
        followers.execute(() -> {
            try {
                while (now(app, deployment).filter(Deployment::runs).isPresent())
                    look(app, deployment, Integer.MAX_VALUE, PublishDesk.WAIT_MOST, false);
            } catch (PublishRefusal unwritten) {
                log.warn(
                        "could not track the deployment's progress id={} cause=\"{}\"",
                        deployment.id(),
                        unwritten.sentence());
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } finally {
                silentSince.remove(deployment.id());
            }
        });
    }

    private Optional<Deployment> now(PublishedApp app, Deployment deployment) {
        return parts.shared().book().find(app.guid()).flatMap(it -> it.history().deployment(deployment.id()));
    }

    /// As `Publishing.await`.
    /// @param isClient who asks takes the answer for the last word
    Publishing.Task task(PublishedApp app, Deployment deployment, int first, Duration wait, boolean isClient)
            throws PublishRefusal, InterruptedException {
        List<String> lines = deployment.runs() ? look(app, deployment, first, wait, isClient) : List.of();
        PublishedApp known = parts.shared()
                .book()
                .find(app.guid())
                .orElseThrow(() -> new PublishRefusal(404, "the app was deleted"));
        Deployment now = now(app, deployment).orElse(deployment);
        if (!now.runs()) {
            // The result may still be on its way to other gateways, and the client's next request can go to any.
            if (isClient) parts.shared().book().awaitReplication();
            List<String> all = logOf(now);
            String last = lastWord(known, now);
            lines = Stream.concat(all.stream().skip(first), first > all.size() ? Stream.empty() : Stream.of(last))
                    .toList();
        }
        return new Publishing.Task(known, now, lines, first + lines.size());
    }

    /// Asks the builder, and writes down the end where there is one.
    /// @return lines of its log while it runs
    private List<String> look(PublishedApp app, Deployment deployment, int first, Duration wait, boolean isClient)
            throws PublishRefusal, InterruptedException {
        NodeName builder = deployment.builder().orElseThrow();
        Optional<PublishDesk.BuildStatus> status;
        try {
            status = others().at(builder).status(deployment.id(), first, wait);
            silentSince.remove(deployment.id());
        } catch (IOException unheard) {
            if (isOver(deployment, builder, isClient))
                giveUp(app, deployment, "the server " + builder + " stopped responding during the build", isClient);
            else Thread.sleep(PAUSE);
            return List.of();
        }
        if (status.isEmpty())
            giveUp(app, deployment, "Carrel was restarted on server " + builder + " during the build", isClient);
        else if (status.get().outcome().state() != Deployment.State.RUNNING)
            end(app, deployment, status.get().outcome(), status.get().release());
        return status.map(PublishDesk.BuildStatus::lines).orElse(List.of());
    }

    /// Only for a client is a silence the end: another gateway may hear the builder, and tell the client of a success.
    private boolean isOver(Deployment deployment, NodeName builder, boolean isClient) {
        Instant now = parts.time().instant();
        Instant since = silentSince.computeIfAbsent(deployment.id(), _ -> now);
        return now.isAfter(deployment.at().plus(parts.rules().buildTimeout()).plus(BEYOND))
                || isClient && (others().isUnreachable(builder) || now.isAfter(since.plus(SILENCE_MOST)));
    }

    private void giveUp(PublishedApp app, Deployment deployment, String why, boolean isClient)
            throws PublishRefusal, InterruptedException {
        silentSince.remove(deployment.id());
        Deployment.State state = isClient ? Deployment.State.ABANDONED : Deployment.State.FAILED;
        end(app, deployment, outcome(state, why + ". Publish again"), Optional.empty());
    }

    private void end(PublishedApp app, Deployment deployment, Deployment.Outcome outcome, Optional<Release> release)
            throws PublishRefusal, InterruptedException {
        parts.shared()
                .change(
                        app,
                        known -> known.history()
                                        .deployment(deployment.id())
                                        .filter(Deployment::runs)
                                        .isPresent()
                                ? known.with(known.history().ended(deployment, outcome, release))
                                : known);
    }

    private static Deployment.Outcome outcome(Deployment.State state, String error) {
        return new Deployment.Outcome(state, error, Optional.empty());
    }

    private List<String> logOf(Deployment deployment) throws InterruptedException {
        if (deployment.outcome().log().isEmpty()) return List.of();
        Digest kept = deployment.outcome().log().get();
        try {
            others().fetch(kept, parts.archives());
            return Files.readString(parts.archives().path(kept)).lines().toList();
        } catch (IOException gone) {
            return List.of("(The log of this build is stored on a server that is not responding.)");
        }
    }

    private static String lastWord(PublishedApp app, Deployment deployment) {
        Optional<AppVersion> live = app.history().live();
        String stays =
                live.map(it -> "Version " + it.number() + " is still live.").orElse("No version is live.");
        Optional<AppVersion> version = app.history().version(deployment.version());
        if (!deployment.succeeded() || version.isEmpty()) return stays;
        String which = "Version " + version.get().number();
        return version.equals(live) ? which + " is live." : which + " is ready to preview. " + stays;
    }

    private OtherDesks others() {
        return parts.shared().others();
    }

    @Override
    public void close() {
        followers.shutdownNow();
    }
}
