package org.carrel.feature.publishing.schedules;

import static org.carrel.support.FakePublishing.GUID;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.support.FakePublishing;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.web.rest.Route;

/// Gateways with real stores and coordinators, and with a simulated network and simulated runs. They share one report,
/// which ada owns.
public final class ScheduleFixture {
    public static final String DAILY = "{\"frequency\":\"daily\",\"time\":\"07:30\",\"zone\":\"Europe/Paris\"}";
    public static final Run FINISHED_RUN = Run.of(
                    Instant.EPOCH, Optional.empty(), 101, Run.Claim.by(new NodeName("n1"), Instant.EPOCH))
            .with(RunResult.failure(Instant.EPOCH, Message.plain("no data")));

    final TestClock clock = new TestClock();
    final FakePublishing publishing = new FakePublishing("rmd-static");
    /// In the order in which they take turns.
    final List<Machine> machines;
    private final Stores.Followers followers = new Stores.Followers();
    /// The ID of each run that was started, on any node.
    final List<String> executions = new ArrayList<>();
    /// The parameters of each run that was started, as JSON.
    final List<String> parameters = new ArrayList<>();

    final List<Run> reported = new ArrayList<>();
    ScheduleLimits limits = ScheduleLimits.DEFAULT;
    Duration runTime = Duration.ofSeconds(5);
    boolean isOwnerEnabled = true;
    boolean hasOlderGateway;

    public ScheduleFixture(int count) {
        List<NodeName> names = IntStream.rangeClosed(1, count)
                .mapToObj(it -> new NodeName("n" + it))
                .toList();
        machines = ClusterTask.of("run", GUID).rank(names).stream()
                .map(Machine::new)
                .toList();
    }

    public List<Route> routes() {
        return new ScheduleResources(publishing, machines.getFirst().schedules, machines.getFirst()).routes();
    }

    public RunStore runs() {
        return machines.getFirst().schedules.runs();
    }

    /// Lets the run in progress end.
    public void finishRun() throws Exception {
        pass(10);
    }

    public void addFinishedRun() throws IOException {
        machines.getFirst().schedules.runs().save(GUID, FINISHED_RUN);
    }

    /// Lets every running gateway check once a second. Records are replicated only between these rounds.
    void pass(int seconds) throws Exception {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            for (Machine machine : machines) if (machine.isUp && !machine.isOlderVersion) machine.coordinator.advance();
            replicate();
        }
    }

    void replicate() {
        followers.exchange(machines.stream()
                .filter(it -> it.isUp && !it.isCutOff && it.replicates)
                .map(it -> it.store)
                .toArray(ReplicatedStore[]::new));
    }

    final class Machine implements RunCluster, RunExecutor {
        final NodeName name;
        final MemoryDisk disk = new MemoryDisk();
        /// The result that each run will have when its time has come.
        final Map<String, RunResult> runsById = new HashMap<>();
        ReplicatedStore store;
        Schedules schedules;
        RunCoordinator coordinator;
        Duration skew = Duration.ZERO;
        Optional<String> refusal = Optional.empty();
        RunExecutor.Phase phase = RunExecutor.Phase.RUNNING;
        boolean isUp = true;
        boolean replicates = true;
        boolean isDraining;
        boolean isCutOff;
        boolean isOlderVersion;
        boolean losesStartResponse;

        Machine(NodeName name) {
            this.name = name;
            restart();
        }

        /// Keeps only the disk and the runs.
        final void restart() {
            store = Stores.on(disk, clock);
            schedules = open(store);
            coordinator = new RunCoordinator(GUID, schedules, this, (_, run) -> reported.add(run), clock);
        }

        private Schedules open(ReplicatedStore opened) {
            try {
                PublishedAppStore apps = new PublishedAppStore(opened.map(PublishedAppStore.TYPE), Accounts.BY_NAME);
                return new Schedules(
                        ScheduleStore.open(opened, apps),
                        new RunStore(opened.map(RunStore.TYPE)),
                        _ -> Optional.of(publishing.app).filter(_ -> !publishing.deleted),
                        _ -> isOwnerEnabled,
                        limits,
                        () -> clock.instant().plus(skew));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        List<Run> runs() {
            return schedules.runs().of(GUID).runs();
        }

        private Stream<Machine> reachable() {
            return machines.stream().filter(it -> it.isUp && it.isCutOff == isCutOff);
        }

        @Override
        public NodeName local() {
            return name;
        }

        @Override
        public URI portal() {
            return URI.create("https://lab.example");
        }

        @Override
        public boolean hasOlderGateway() {
            return hasOlderGateway;
        }

        @Override
        public List<NodeName> gateways() {
            return reachable().map(Machine::local).toList();
        }

        @Override
        public List<NodeName> builders() {
            return reachable().filter(it -> !it.isDraining).map(Machine::local).toList();
        }

        @Override
        public boolean isUnreachable(NodeName node) {
            return !gateways().contains(node);
        }

        @Override
        public RunExecutor at(NodeName node) throws IOException {
            return reachable()
                    .filter(it -> it.name.equals(node) && !it.isOlderVersion)
                    .findFirst()
                    .orElseThrow(() -> new IOException("no response"));
        }

        @Override
        public List<String> readLog(RunResult result) {
            return List.of("stored line");
        }

        @Override
        public Optional<String> start(Execution execution) throws IOException {
            if (refusal.isPresent()) return refusal;
            RunResult success = new RunResult(
                    clock.instant().plus(runTime),
                    Optional.empty(),
                    Optional.of(ArchiveStore.digest(name + execution.id())),
                    Optional.empty());
            if (runsById.putIfAbsent(execution.id(), success) == null) {
                executions.add(execution.id());
                parameters.add(execution.environment().getOrDefault(RunParameters.VARIABLE, ""));
            }
            if (losesStartResponse) throw new IOException("connection reset");
            return Optional.empty();
        }

        @Override
        public Optional<RunExecutor.Status> status(String id) {
            return Optional.ofNullable(runsById.get(id))
                    .map(result -> new RunExecutor.Status(
                            phase,
                            List.of("live line"),
                            Optional.of(result).filter(it -> !it.at().isAfter(clock.instant()))));
        }

        @Override
        public void cancel(String id) {
            runsById.replace(id, RunResult.failure(clock.instant(), Message.plain("stopped")));
        }
    }
}
