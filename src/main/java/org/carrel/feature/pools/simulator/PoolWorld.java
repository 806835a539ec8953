package org.carrel.feature.pools.simulator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.carrel.base.simulation.Agenda;
import org.carrel.base.simulation.Lots;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;

/// A pool of machines of an outside engine, on one thread: the engine, the managers, the users. What decides in it are
/// the very classes of `domain/pool`.
final class PoolWorld {
    private static final long SETTLES = 10 * PoolScenario.MINUTE;
    static final Instant DAWN = Instant.parse("2026-03-02T08:00:00Z");

    final PoolScenario scenario;
    final Agenda agenda = new Agenda();
    final SplittableRandom random;
    final Cloud cloud;
    /// on a disk that all managers write to
    final Map<String, Run> ledger = new LinkedHashMap<>();
    final List<SimulatedManager> managers = new ArrayList<>();
    final PoolUsers users;
    final PoolInvariants invariants;
    private final Consumer<String> trace;
    private final boolean isTraced;
    /// as the settings and an administrator say
    private PoolRules settings;
    private long drainedUntil;
    private int greatest;
    private long epochs;
    private long events;
    private long fingerprint;

    PoolWorld(PoolScenario scenario) {
        this(scenario, _ -> {}, false);
    }

    /// @param trace hears every step in words
    PoolWorld(PoolScenario scenario, Consumer<String> trace) {
        this(scenario, trace, true);
    }

    private PoolWorld(PoolScenario scenario, Consumer<String> trace, boolean isTraced) {
        this.scenario = scenario;
        this.trace = trace;
        this.isTraced = isTraced;
        this.random = new SplittableRandom(~scenario.seed());
        this.settings = scenario.rules();
        this.greatest = settings.max();
        this.cloud = new Cloud(this);
        this.users = new PoolUsers(this);
        this.invariants = new PoolInvariants(this);
        for (int i = 0; i < scenario.managers(); i++) managers.add(new SimulatedManager(this, i));
    }

    /// @throws Violation when something that must hold doesn't
    void run() {
        for (SimulatedManager manager : managers) agenda.in(random.nextLong(5_000_000), () -> manager.start(epoch()));
        scenario.inputs().forEach(input -> agenda.at(input.at(), () -> happen(input)));
        agenda.at(scenario.calm(), this::calmDown);
        while (agenda.step(scenario.length())) events++;
        invariants.ledger();
    }

    static Instant time(long at) {
        return DAWN.plusNanos(at * 1000);
    }

    /// What all managers are to follow now. Of a pool that is drained none are kept warm.
    PoolRules rules() {
        return isDrained() ? with(0, settings.max(), 0, List.of()) : settings;
    }

    boolean isDrained() {
        return agenda.now() < drainedUntil;
    }

    /// the most slots that the pool has had
    int greatest() {
        return greatest;
    }

    private PoolRules with(int minFree, int max, int stopped, List<ExpectedUsers> expected) {
        return new PoolRules(
                settings.name(),
                max,
                minFree,
                stopped,
                settings.binding(),
                expected,
                settings.pace(),
                settings.cost(),
                settings.idle(),
                settings.engine());
    }

    long events() {
        return events;
    }

    /// The same for the same scenario, and most probably for no other.
    long fingerprint() {
        return fingerprint;
    }

    void note(String what, int who, Object detail) {
        fingerprint = Lots.mixed(fingerprint ^ agenda.now() ^ what.hashCode() ^ (long) who << 32);
        if (isTraced) trace.accept(String.format("%12.3f %-7s %d %s", agenda.now() / 1e6, what, who, detail));
    }

    private long epoch() {
        return scenario.twins() ? 1 : ++epochs;
    }

    private void happen(PoolInput input) {
        note("input", 0, input);
        switch (input) {
            case PoolInput.Comes comes -> users.comes(comes);
            case PoolInput.Crash(var _, var number, var down) -> {
                SimulatedManager manager = managers.get(number);
                manager.kill();
                agenda.in(down, () -> {
                    if (!manager.life.isUp() && agenda.now() < scenario.calm()) manager.start(epoch());
                });
            }
            case PoolInput.Pause(var _, var number, var time) ->
                managers.get(number).life.pause(time);
            case PoolInput.Mood(var at, var kind, var time) -> cloud.mood(kind, at + time);
            case PoolInput.Resizes(var _, var minFree, var max) -> {
                settings = with(minFree, max, settings.stopped(), settings.expected());
                greatest = Math.max(greatest, max);
            }
            case PoolInput.Drains(var at, var time) -> drainedUntil = Math.max(drainedUntil, at + time);
            case PoolInput.Retires(var _, var slot) ->
                managers.forEach(manager -> manager.life.receive(() -> manager.on(new PoolEvent.Retire(slot, false))));
            case PoolInput.NewImage _ -> cloud.newImage();
            case PoolInput.Vanish(var _, var which) -> any(which).ifPresent(CloudMachine::end);
            case PoolInput.Hang(var _, var which) -> any(which).ifPresent(CloudMachine::hang);
        }
    }

    private Optional<CloudMachine> any(int which) {
        List<CloudMachine> there =
                cloud.machines.stream().filter(CloudMachine::isThere).toList();
        return there.isEmpty() ? Optional.empty() : Optional.of(there.get(which % there.size()));
    }

    /// From now on one manager is alone, and nothing goes wrong any more.
    private void calmDown() {
        note("calm", 0, "");
        cloud.calm();
        drainedUntil = 0;
        for (SimulatedManager manager : managers.subList(1, managers.size())) manager.kill();
        SimulatedManager left = managers.getFirst();
        if (!left.life.isUp()) left.start(epoch());
        left.life.resume();
        if (scenario.calm() > 0) agenda.in(SETTLES, this::watch);
    }

    private void watch() {
        invariants.watch();
        agenda.in(30 * PoolScenario.SECOND, this::watch);
    }

    boolean isCalm() {
        return agenda.now() >= scenario.calm();
    }
}
