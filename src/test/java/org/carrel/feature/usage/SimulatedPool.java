package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.carrel.cluster.Node;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.support.FakeNode;

/// The cloud instances of a [SimulatedMonth], managed by several nodes at once. Each node uses the real `PoolState`,
/// and each instance uses the real `OwnershipRecord`.
///
/// The simulated provider keeps its own bill of the time that each instance ran. The ledger never sees this bill, but
/// must agree with it.
final class SimulatedPool {
    static final long HOUR_COST = 80_000;
    /// The interval between simulation steps. A waiting user is removed from the queue after one minute without a
    /// request.
    static final Duration STEP_INTERVAL = Duration.ofSeconds(50);
    private static final String NAME = "rstudio";
    private static final Duration BOOT = Duration.ofSeconds(90);
    /// How long terminated instances stay listed. This is longer than any node outage.
    private static final Duration LISTED = Duration.ofHours(12);

    /// A simulated cloud instance. `until` is empty while the instance is running.
    private static final class CloudInstance {
        final SlotToken token;
        Status status = Status.RUNNING;
        Instant started;
        Optional<Instant> until = Optional.empty();
        Notes notes = Notes.NONE;
        OwnershipRecord ownership = OwnershipRecord.FRESH;
        Instant held = Instant.MIN;
        Instant usedUntil = Instant.MIN;

        CloudInstance(SlotToken token, Instant started) {
            this.token = token;
            this.started = started;
        }
    }

    /// The pool state of one node, which is lost when the node restarts.
    private static final class Manager {
        final LocalLedger store;
        final MachineLedger ledger;
        PoolState state;
        Optional<PoolRules> rules = Optional.empty();

        Manager(LocalLedger store, MachineLedger ledger, PoolState state) {
            this.store = store;
            this.ledger = ledger;
            this.state = state;
        }
    }

    private final List<SimulatedNode> nodes;
    private final InstantSource time;
    private final Random random;
    private final Map<SlotToken, CloudInstance> machines = new LinkedHashMap<>();
    private final Map<NodeName, Manager> managers = new HashMap<>();
    private final Set<UserId> waiting = new LinkedHashSet<>();
    Duration billed = Duration.ZERO;
    int runs;
    int served;
    private int arrivals;

    SimulatedPool(List<SimulatedNode> nodes, long seed, InstantSource time) {
        this.nodes = nodes;
        this.time = time;
        this.random = new Random(seed);
    }

    /// Returns the current rules. At night fewer instances are kept ready, and one instance is stopped until the
    /// morning.
    private PoolRules rules() {
        boolean isDay = time.instant().atOffset(ZoneOffset.UTC).getHour() >= 8;
        return new PoolRules(
                NAME,
                8,
                isClosing() ? 0 : isDay ? 3 : 1,
                1,
                PoolRules.Binding.BY_CLAIM,
                List.of(),
                PoolRules.Pace.DEFAULT,
                new PoolRules.Cost(HOUR_COST, Optional.empty()),
                new IdlePolicy(Optional.of(Duration.ofHours(1)), Duration.ofMinutes(5), Optional.empty()),
                EngineGuarantees.EC2);
    }

    /// Returns true on the last day, when the pool shrinks so that no instance is running at the end of the month.
    private boolean isClosing() {
        return time.instant().isAfter(SimulatedMonth.UNTIL.minus(Duration.ofDays(1)));
    }

    /// Returns the ledgers of the running nodes.
    ClusterLedger ledgers() {
        Map<NodeName, OtherNode> others = new HashMap<>();
        for (SimulatedNode node : nodes)
            others.put(
                    node.name,
                    new OtherNode(
                            new NodeId("000000000000000" + node.name.value().charAt(1)),
                            node.name,
                            new Candidate("127.0.0.1", 1).toString(),
                            node.isUp() ? OtherNode.State.UP : OtherNode.State.UNREACHABLE,
                            Optional.empty(),
                            Optional.empty()));
        ViewPublisher board = new ViewPublisher();
        board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        return new ClusterLedger(board, this::at);
    }

    private Node at(NodeName name) throws IOException {
        SimulatedNode asked = nodes.stream()
                .filter(node -> node.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("no such node"));
        return new FakeNode() {
            /// Discards replicated runs, so that each ledger contains only the rows that its own node
            /// wrote.
            @Override
            public MachineUsageRecords machines(Instant from, Instant until, List<FinishedRun> pushedRuns)
                    throws IOException {
                return pushedRuns.isEmpty()
                        ? asked.ledger().machines(from, until, pushedRuns)
                        : MachineUsageRecords.NOTHING;
            }
        };
    }

    void step() {
        if (!isClosing() && random.nextInt(200) == 0) waiting.add(new UserId("u" + arrivals++));
        for (CloudInstance machine : machines.values())
            if (machine.status == Status.RUNNING && !machine.started.plus(BOOT).isAfter(time.instant()))
                machine.ownership = machine.ownership.ready(BOOT, Optional.empty());
        for (SimulatedNode node : nodes) if (node.isUp()) manage(node);
    }

    private void manage(SimulatedNode node) {
        Manager manager = managers.get(node.name);
        if (manager == null || manager.store != node.writer()) {
            MachineLedger ledger = new MachineLedger(node.name, node.writer(), ledgers(), user -> Set.of());
            manager = new Manager(
                    node.writer(), ledger, initialState(ledger, time.instant().getEpochSecond()));
            managers.put(node.name, manager);
        }
        PoolRules rules = rules();
        if (!manager.rules.equals(Optional.of(rules))) on(manager, new PoolEvent.RulesChanged(rules));
        manager.rules = Optional.of(rules);
        on(manager, new PoolEvent.Listed(list(), time.instant()));
        for (UserId user : List.copyOf(waiting)) on(manager, new PoolEvent.Requested(user));
        on(manager, new PoolEvent.Tick());
        manager.ledger.recordSlots(NAME, manager.state.observations(), "t3.large", HOUR_COST, time.instant());
    }

    private PoolState initialState(MachineLedger ledger, long epoch) {
        try {
            Collection<MachineRun> month = ledger.endedThisMonth(NAME, time.instant());
            return PoolState.initial(rules(), epoch, month);
        } catch (IOException | InterruptedException unread) {
            throw new AssertionError(unread);
        }
    }

    private List<RentedMachine> list() {
        Instant forgotten = time.instant().minus(LISTED);
        List<RentedMachine> listed = new ArrayList<>();
        for (CloudInstance machine : machines.values())
            if (machine.status != Status.ENDED
                    || machine.until.filter(forgotten::isBefore).isPresent())
                listed.add(new RentedMachine(
                        machine.token, machine.status, machine.started, machine.until, machine.notes, false));
        return listed;
    }

    private void on(Manager manager, PoolEvent first) {
        Deque<PoolEvent> events = new ArrayDeque<>(List.of(first));
        while (!events.isEmpty()) {
            PoolState.Step step = manager.state.on(events.remove(), time.instant());
            manager.state = step.next();
            for (PoolEffect effect : step.effects()) execute(manager, effect).ifPresent(events::add);
            if (step.next().outranked().isPresent()) {
                manager.state =
                        initialState(manager.ledger, step.next().outranked().get());
                events.clear(); // These events are responses to the previous state.
            }
        }
    }

    private Optional<PoolEvent> execute(Manager manager, PoolEffect effect) {
        switch (effect) {
            case PoolEffect.Launch(var token, var _, var _) -> {
                CloudInstance machine = machines.computeIfAbsent(token, _ -> new CloudInstance(token, jitteredNow()));
                return Optional.of(new PoolEvent.Launched(token, machine.status));
            }
            case PoolEffect.Start(var token) -> start(machines.get(token));
            case PoolEffect.Terminate(var token, var _) -> switchOff(machines.get(token), Status.ENDED);
            case PoolEffect.Tag(var token, var notes) -> machines.get(token).notes = notes;
            case PoolEffect.SendOrder(var token, var epoch, var machineOrder) -> {
                return Optional.of(sendOrder(machines.get(token), epoch, machineOrder));
            }
            case PoolEffect.GrantAccess(var user, var token, var _) -> {
                if (waiting.remove(user)) {
                    served++;
                    machines.get(token).usedUntil = time.instant().plusSeconds(random.nextInt(4 * 3600));
                }
            }
            case PoolEffect.RecordWait wait ->
                manager.ledger.recordWait(NAME, wait.user(), wait.since(), wait.until(), wait.given(), "t3.large");
            case PoolEffect.RecordRun(var run) -> manager.ledger.recordRun(run, "t3.large", HOUR_COST);
        }
        return Optional.empty();
    }

    /// Returns the current time plus jitter, because instances do not start and stop exactly when they are polled.
    private Instant jitteredNow() {
        return time.instant().plusMillis(random.nextInt(1000));
    }

    private void start(CloudInstance machine) {
        if (machine.status != Status.STOPPED) return;
        machine.status = Status.RUNNING;
        machine.started = jitteredNow();
        machine.until = Optional.empty();
        machine.ownership = machine.ownership.booted();
    }

    private void switchOff(CloudInstance machine, Status status) {
        if (machine.status == Status.RUNNING) {
            Instant end = jitteredNow();
            if (end.isBefore(machine.started)) end = machine.started;
            machine.until = Optional.of(end);
            billed = billed.plus(Duration.between(machine.started, end));
            runs++;
        }
        if (machine.status != Status.ENDED) machine.status = status;
    }

    boolean isAllOff() {
        return machines.values().stream().allMatch(machine -> machine.until.isPresent());
    }

    private PoolEvent sendOrder(CloudInstance machine, long epoch, MachineOrder machineOrder) {
        if (machine.status != Status.RUNNING) return new PoolEvent.TimedOut(machine.token);
        OwnershipRecord.Step step = machine.ownership.on(epoch, machineOrder, use(machine));
        if (step.response().isEmpty()) return new PoolEvent.Outranked(machine.ownership.epoch());
        if (step.next().whose() instanceof Ownership.Held && !(machine.ownership.whose() instanceof Ownership.Held))
            machine.held = time.instant();
        machine.ownership = step.next();
        if (machine.ownership.whose() instanceof Ownership.Resting) switchOff(machine, Status.STOPPED);
        return new PoolEvent.Answered(machine.token, step.response().get(), use(machine));
    }

    private ActivitySignals use(CloudInstance machine) {
        if (!(machine.ownership.whose() instanceof Ownership.Held))
            return new ActivitySignals(Duration.ZERO, Duration.ZERO, 0, false, 0);
        Instant now = time.instant();
        Duration age = Duration.between(machine.held, now);
        Duration unused = machine.usedUntil.isAfter(now) ? Duration.ZERO : Duration.between(machine.usedUntil, now);
        return new ActivitySignals(age, unused.compareTo(age) < 0 ? unused : age, 0, false, 0);
    }
}
