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
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.Candidate;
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
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.Node;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.support.FakeNode;

/// Rented machines of a simulated month, managed by several nodes at once: the very `PoolState` on each, the very
/// `OwnershipRecord` in each machine. The engine writes a bill of its own, of when each machine was on: what the
/// ledger must agree with, and never sees.
final class SimulatedPool {
    static final long HOUR_COST = 80_000;
    /// Who waits loses the place after a minute of silence.
    static final Duration TURN = Duration.ofSeconds(50);
    private static final String NAME = "rstudio";
    private static final Duration BOOT = Duration.ofSeconds(90);
    /// Ended machines are listed for longer than a node is ever down.
    private static final Duration LISTED = Duration.ofHours(12);

    /// @param until empty while it is on
    private static final class Rented {
        final SlotToken token;
        Standing standing = Standing.RUNNING;
        Instant began;
        Optional<Instant> until = Optional.empty();
        Notes notes = Notes.NONE;
        OwnershipRecord book = OwnershipRecord.FRESH;
        Instant held = Instant.MIN;
        Instant usedUntil = Instant.MIN;

        Rented(SlotToken token, Instant began) {
            this.token = token;
            this.began = began;
        }
    }

    /// What one life of a node's program knows.
    private static final class Manager {
        final LocalBooks books;
        final MachineLedger ledger;
        PoolState state;
        Optional<PoolRules> rules = Optional.empty();

        Manager(LocalBooks books, MachineLedger ledger, PoolState state) {
            this.books = books;
            this.ledger = ledger;
            this.state = state;
        }
    }

    private final List<SimulatedNode> nodes;
    private final InstantSource time;
    private final Random random;
    private final Map<SlotToken, Rented> machines = new LinkedHashMap<>();
    private final Map<NodeName, Manager> managers = new HashMap<>();
    private final Set<UserId> waiting = new LinkedHashSet<>();
    Duration billed = Duration.ZERO;
    int runs;
    int served;
    private int came;

    SimulatedPool(List<SimulatedNode> nodes, long seed, InstantSource time) {
        this.nodes = nodes;
        this.time = time;
        this.random = new Random(seed);
    }

    /// At night fewer wait, and one is switched off until the morning.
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

    /// So that every machine has ended when the month has.
    private boolean isClosing() {
        return time.instant().isAfter(SimulatedMonth.UNTIL.minus(Duration.ofDays(1)));
    }

    /// The ledgers of the machines that are up.
    AllLedgers ledgers() {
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
        ViewBoard board = new ViewBoard();
        board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        return new AllLedgers(board, this::at);
    }

    private Node at(NodeName name) throws IOException {
        SimulatedNode asked = nodes.stream()
                .filter(node -> node.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("no such node"));
        return new FakeNode() {
            /// Nobody hears what is told: so each ledger has only what was written there.
            @Override
            public MachineFacts machines(Instant from, Instant until, List<Ran> told) throws IOException {
                return told.isEmpty() ? asked.ledger().machines(from, until, told) : MachineFacts.NOTHING;
            }
        };
    }

    void turn() {
        if (!isClosing() && random.nextInt(200) == 0) waiting.add(new UserId("u" + came++));
        for (Rented machine : machines.values())
            if (machine.standing == Standing.RUNNING
                    && !machine.began.plus(BOOT).isAfter(time.instant()))
                machine.book = machine.book.ready(BOOT, Optional.empty());
        for (SimulatedNode node : nodes) if (node.isUp()) manage(node);
    }

    private void manage(SimulatedNode node) {
        Manager manager = managers.get(node.name);
        if (manager == null || manager.books != node.writing()) {
            MachineLedger ledger = new MachineLedger(node.name, node.writing(), ledgers(), user -> Set.of());
            manager = new Manager(
                    node.writing(), ledger, beginning(ledger, time.instant().getEpochSecond()));
            managers.put(node.name, manager);
        }
        PoolRules rules = rules();
        if (!manager.rules.equals(Optional.of(rules))) on(manager, new PoolEvent.Ruled(rules));
        manager.rules = Optional.of(rules);
        on(manager, new PoolEvent.Listed(list(), time.instant()));
        for (UserId user : List.copyOf(waiting)) on(manager, new PoolEvent.Wanted(user));
        on(manager, new PoolEvent.Tick());
        manager.ledger.saw(NAME, manager.state.slots(), "t3.large", HOUR_COST, time.instant());
    }

    private PoolState beginning(MachineLedger ledger, long epoch) {
        try {
            Collection<PoolEffect.Run> month = ledger.endedThisMonth(NAME, time.instant());
            return PoolState.beginning(rules(), epoch, month);
        } catch (IOException | InterruptedException unread) {
            throw new AssertionError(unread);
        }
    }

    private List<RentedMachine> list() {
        Instant forgotten = time.instant().minus(LISTED);
        List<RentedMachine> listed = new ArrayList<>();
        for (Rented machine : machines.values())
            if (machine.standing != Standing.ENDED
                    || machine.until.filter(forgotten::isBefore).isPresent())
                listed.add(new RentedMachine(
                        machine.token, machine.standing, machine.began, machine.until, machine.notes, false));
        return listed;
    }

    private void on(Manager manager, PoolEvent first) {
        Deque<PoolEvent> events = new ArrayDeque<>(List.of(first));
        while (!events.isEmpty()) {
            PoolState.Step step = manager.state.on(events.remove(), time.instant());
            manager.state = step.next();
            for (PoolEffect effect : step.effects()) carryOut(manager, effect).ifPresent(events::add);
            if (step.next().outranked().isPresent()) {
                manager.state =
                        beginning(manager.ledger, step.next().outranked().get());
                events.clear(); // answers to the one before
            }
        }
    }

    private Optional<PoolEvent> carryOut(Manager manager, PoolEffect effect) {
        switch (effect) {
            case PoolEffect.Launch(var token, var _, var _) -> {
                Rented machine = machines.computeIfAbsent(token, _ -> new Rented(token, moment()));
                return Optional.of(new PoolEvent.Launched(token, machine.standing));
            }
            case PoolEffect.Start(var token) -> start(machines.get(token));
            case PoolEffect.Terminate(var token, var _) -> off(machines.get(token), Standing.ENDED);
            case PoolEffect.Tag(var token, var notes) -> machines.get(token).notes = notes;
            case PoolEffect.Tell(var token, var epoch, var machineOrder) -> {
                return Optional.of(told(machines.get(token), epoch, machineOrder));
            }
            case PoolEffect.Given(var user, var token, var _) -> {
                if (waiting.remove(user)) {
                    served++;
                    machines.get(token).usedUntil = time.instant().plusSeconds(random.nextInt(4 * 3600));
                }
            }
            case PoolEffect.Waited wait -> manager.ledger.came(NAME, wait, "t3.large");
            case PoolEffect.Enter(var run) -> manager.ledger.enter(run, "t3.large", HOUR_COST);
        }
        return Optional.empty();
    }

    /// Machines don't begin and end when somebody looks.
    private Instant moment() {
        return time.instant().plusMillis(random.nextInt(1000));
    }

    private void start(Rented machine) {
        if (machine.standing != Standing.STOPPED) return;
        machine.standing = Standing.RUNNING;
        machine.began = moment();
        machine.until = Optional.empty();
        machine.book = machine.book.booted();
    }

    private void off(Rented machine, Standing standing) {
        if (machine.standing == Standing.RUNNING) {
            Instant end = moment();
            if (end.isBefore(machine.began)) end = machine.began;
            machine.until = Optional.of(end);
            billed = billed.plus(Duration.between(machine.began, end));
            runs++;
        }
        if (machine.standing != Standing.ENDED) machine.standing = standing;
    }

    boolean isAllOff() {
        return machines.values().stream().allMatch(machine -> machine.until.isPresent());
    }

    private PoolEvent told(Rented machine, long epoch, MachineOrder machineOrder) {
        if (machine.standing != Standing.RUNNING) return new PoolEvent.Silent(machine.token);
        OwnershipRecord.Step step = machine.book.on(epoch, machineOrder, use(machine));
        if (step.told().isEmpty()) return new PoolEvent.Outranked(machine.book.epoch());
        if (step.next().whose() instanceof Ownership.Held && !(machine.book.whose() instanceof Ownership.Held))
            machine.held = time.instant();
        machine.book = step.next();
        if (machine.book.whose() instanceof Ownership.Resting) off(machine, Standing.STOPPED);
        return new PoolEvent.Answered(machine.token, step.told().get(), use(machine));
    }

    private UseSignals use(Rented machine) {
        if (!(machine.book.whose() instanceof Ownership.Held))
            return new UseSignals(Duration.ZERO, Duration.ZERO, 0, false, 0);
        Instant now = time.instant();
        Duration age = Duration.between(machine.held, now);
        Duration unused = machine.usedUntil.isAfter(now) ? Duration.ZERO : Duration.between(machine.usedUntil, now);
        return new UseSignals(age, unused.compareTo(age) < 0 ? unused : age, 0, false, 0);
    }
}
