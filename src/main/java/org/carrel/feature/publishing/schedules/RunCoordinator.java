package org.carrel.feature.publishing.schedules;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.ConditionTimer;
import org.carrel.cluster.claim.Claimant;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.claim.TaskClaim;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.ReportLinks;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunHistory;
import org.carrel.feature.publishing.runs.RunListener;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does one gateway's part in the runs of one app (ADR 77). It claims a run that is due, chooses a node, starts the
/// execution there, and records the result.
///
/// Each decision is replicated before it takes effect, and each step may be repeated. Another process or gateway can
/// therefore continue at any point. Only one thread at a time may use an instance.
final class RunCoordinator {
    /// How long a gateway waits for each gateway that ranks before it.
    static final Duration TURN = Duration.ofSeconds(10);
    /// How long a run waits for its node if the cluster considers that node unreachable. This allows for a restart.
    static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(30);
    /// How long a run waits for a node in all other cases.
    static final Duration NODE_TIMEOUT = Duration.ofMinutes(3);
    /// The run itself may be what makes its nodes fail, so it must not move through the whole cluster.
    private static final int MAX_INTERRUPTIONS = 1;

    private static final Logger log = LoggerFactory.getLogger(RunCoordinator.class);

    private final String guid;
    private final Schedules schedules;
    private final RunCluster cluster;
    private final RunListener listener;
    private final ClusterTask clusterTask;
    private final Claimant claimant;
    private final ConditionTimer waiting;
    private final ConditionTimer notResponding;
    /// The reasons of the nodes that have refused the followed run.
    private final Map<NodeName, String> refusals = new LinkedHashMap<>();
    /// Kept in memory because deleting the app removes the run's record, and the execution must still be stopped.
    private Optional<Run> followed = Optional.empty();

    /// The last due time whose claim could not be saved, so that a full disk is not logged every second.
    private Optional<Instant> unclaimed = Optional.empty();

    /// @param time a steady clock, for timeouts
    RunCoordinator(String guid, Schedules schedules, RunCluster cluster, RunListener listener, InstantSource time) {
        this.guid = guid;
        this.schedules = schedules;
        this.cluster = cluster;
        this.listener = listener;
        // A gateway that still responds may have been downgraded, so its claim expires too.
        clusterTask = ClusterTask.of("run", guid).withTurns(TURN).withTimeout(maxDuration());
        claimant = new Claimant(clusterTask, cluster.local(), time);
        waiting = new ConditionTimer(time);
        notResponding = new ConditionTimer(time);
    }

    /// Takes all steps that are possible now.
    void advance() throws IOException, InterruptedException {
        RunHistory before;
        do {
            before = history();
            step(before);
        } while (!history().equals(before));
    }

    private RunHistory history() {
        return schedules.runs().of(guid);
    }

    private void step(RunHistory history) throws IOException, InterruptedException {
        Optional<PublishedApp> app = schedules.apps().apply(guid);
        Optional<Run> active = history.active();
        if (app.isEmpty()) cancelFollowed();
        else if (active.isEmpty()) claimIfDue(app.get(), history);
        else if (active.get().claim().gateway().equals(cluster.local())) follow(app.get(), active.get());
        else takeOverIfAbandoned(active.get());
    }

    private void claimIfDue(PublishedApp app, RunHistory history) {
        Optional<Instant> due = schedules.due(app);
        try {
            if (due.isEmpty()) claimant.reset();
            else if (claimant.isMyTurn(cluster.gateways(), Optional.empty(), history))
                schedules.claim(app, due.get(), Optional.empty(), schedules.parameters(guid), cluster.local());
        } catch (IOException unsaved) {
            if (!due.equals(unclaimed))
                log.warn("could not claim a run app={} cause=\"{}\"", app.app(), unsaved.getMessage());
            unclaimed = due;
        }
    }

    private void takeOverIfAbandoned(Run run) throws IOException {
        TaskClaim claim = TaskClaim.heldBy(run.claim().gateway());
        if (claimant.isMyTurn(cluster.gateways(), Optional.of(claim), run))
            update(run, run.claim().takenOverBy(cluster.local()));
    }

    /// The node enforces the time limit. This longer limit covers a node that fails to do so.
    private Duration maxDuration() {
        return schedules.limits().timeout().multipliedBy(2).plus(NODE_TIMEOUT);
    }

    private void follow(PublishedApp app, Run run) throws IOException, InterruptedException {
        if (followed.filter(it -> it.id().equals(run.id())).isEmpty()) refusals.clear();
        followed = Optional.of(run);
        Optional<NodeName> node = run.claim().node();
        if (node.isEmpty()) {
            if (run.whyStopped().isPresent()) fail(app, run, run.whyStopped().get());
            else place(app, run);
            return;
        }
        try {
            poll(app, run, node.get());
            notResponding.reset();
        } catch (IOException noResponse) {
            if (!notResponding.hasLasted(run, cluster.isUnreachable(node.get()) ? UNREACHABLE_TIMEOUT : NODE_TIMEOUT))
                return;
            log.warn(
                    "run lost its node app={} run={} node={} cause=\"{}\"",
                    app.app(),
                    run.id(),
                    node.get(),
                    noResponse.getMessage());
            if (run.whyStopped().isPresent()) fail(app, run, run.whyStopped().get());
            else if (run.claim().interruptions() < MAX_INTERRUPTIONS)
                update(run, run.claim().interrupted());
            else
                fail(
                        app,
                        run,
                        Message.of(
                                "run.interrupted",
                                "the run was interrupted twice because its server stopped responding"));
        }
    }

    private void place(PublishedApp app, Run run) throws IOException, InterruptedException {
        List<NodeName> candidates = clusterTask.rank(cluster.builders()).stream()
                .filter(node -> !refusals.containsKey(node))
                .toList();
        Optional<NodeName> chosen = choose(candidates, executionId(run));
        if (chosen.isPresent()) update(run, run.claim().on(chosen));
        else if ((candidates.isEmpty() && !refusals.isEmpty()) || waiting.hasLasted(run, NODE_TIMEOUT))
            fail(
                    app,
                    run,
                    refusals.values().stream()
                            .findFirst()
                            .map(Message::plain)
                            .orElse(Message.of(
                                    "run.no-server", "no server was available for the run; contact an administrator")));
    }

    /// Returns the first node that responds, unless another node already has the execution. That happens if this
    /// gateway has not yet received another gateway's claim.
    private Optional<NodeName> choose(List<NodeName> candidates, String executionId) throws InterruptedException {
        List<NodeName> responding = new ArrayList<>();
        for (NodeName node : candidates)
            try {
                if (cluster.at(node).status(executionId).isPresent()) return Optional.of(node);
                responding.add(node);
            } catch (IOException downOrOlder) {
                log.debug("could not ask a node about a run node={}", node, downOrOlder);
            }
        return responding.stream().findFirst();
    }

    private void poll(PublishedApp app, Run run, NodeName node) throws IOException, InterruptedException {
        Optional<RunExecutor.Status> status = cluster.at(node).status(executionId(run));
        Optional<RunResult> result = status.flatMap(RunExecutor.Status::result);
        if (result.isPresent())
            finish(app, run, run.whyStopped().map(result.get()::explainedBy).orElse(result.get()));
        else if (status.isPresent() && status.get().phase() == RunExecutor.Phase.COPYING) waiting.reset();
        else if (waiting.hasLasted(run, maxDuration())) {
            cancelFollowed();
            fail(app, run, Message.plain("the run did not end within its time limit"));
        } else if (status.isEmpty()) start(app, run, node);
        else if (run.whyStopped().isPresent()) cluster.at(node).cancel(executionId(run));
        else if (status.get().phase() == RunExecutor.Phase.QUEUED) stopUnlessAllowed(app, run);
    }

    private void stopUnlessAllowed(PublishedApp app, Run run) throws IOException {
        Optional<Message> problem = problem(app, run);
        if (problem.isPresent()) schedules.runs().stop(guid, run, problem.get());
    }

    /// Returns the reason why the run's process must not start.
    private Optional<Message> problem(PublishedApp app, Run run) {
        if (app.history().version(run.version()).isEmpty())
            return Optional.of(Message.plain("the version no longer exists"));
        return run.whyStopped().or(() -> schedules.problem(app));
    }

    private void start(PublishedApp app, Run run, NodeName node) throws IOException, InterruptedException {
        Optional<Message> problem = problem(app, run);
        if (problem.isPresent()) {
            fail(app, run, problem.get());
            return;
        }
        Map<String, String> environment = new HashMap<>(new ReportLinks(cluster.portal(), app).variables(run));
        run.parameters().ifPresent(it -> environment.put(RunParameters.VARIABLE, it.json()));
        Optional<String> refusal = cluster.at(node)
                .start(new RunExecutor.Execution(
                        executionId(run),
                        app,
                        run.version(),
                        schedules.limits().timeout().toSeconds(),
                        environment));
        if (refusal.isEmpty()) return;
        refusals.put(node, "on " + node + ", " + refusal.get());
        update(run, run.claim().on(Optional.empty()));
    }

    private void cancelFollowed() throws InterruptedException {
        Optional<NodeName> node = followed.flatMap(run -> run.claim().node());
        try {
            if (node.isPresent()) cluster.at(node.get()).cancel(executionId(followed.orElseThrow()));
        } catch (IOException failed) {
            log.warn("could not stop a run guid={} cause=\"{}\"", guid, failed.getMessage());
        }
        followed = Optional.empty();
    }

    private void update(Run run, Run.Claim claim) throws IOException {
        schedules.runs().replace(guid, run, run.with(claim));
    }

    private void fail(PublishedApp app, Run run, Message error) throws IOException, InterruptedException {
        finish(app, run, RunResult.failure(schedules.clock().instant(), error));
    }

    private void finish(PublishedApp app, Run run, RunResult result) throws IOException, InterruptedException {
        followed = Optional.empty();
        if (!schedules.runs().replace(guid, run, run.with(result))) return;
        log.info("run recorded app={} run={} succeeded={}", app.app(), run.id(), result.succeeded());
        listener.finished(app, run.with(result));
    }

    private String executionId(Run run) {
        return RunExecutor.Execution.idOf(guid, run);
    }
}
