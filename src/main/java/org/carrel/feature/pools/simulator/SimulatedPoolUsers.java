package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEvent;

/// Simulates the users of a pool. Each user polls random pool managers to get an instance, and then sends occasional
/// input to that instance.
final class SimulatedPoolUsers {
    private static final long POLL_INTERVAL = 25 * PoolScenario.SECOND;
    private static final long INPUT_INTERVAL = 40 * PoolScenario.SECOND;

    static final class Person {
        final UserId id;
        final long arrivedAt;
        private final PoolInput.Comes input;
        Optional<SlotToken> at = Optional.empty();
        long servedAfter = -1;
        private long servedAt;
        private int failures;
        boolean left;

        Person(PoolInput.Comes input) {
            this.input = input;
            this.id = new UserId("u" + input.user());
            this.arrivedAt = input.at();
        }

        boolean isWaiting() {
            return !left && at.isEmpty();
        }
    }

    private final PoolSimulation world;
    final Map<UserId, Person> people = new LinkedHashMap<>();

    SimulatedPoolUsers(PoolSimulation world) {
        this.world = world;
    }

    void arrive(PoolInput.Comes input) {
        Person person = new Person(input);
        people.put(person.id, person);
        requestMachine(person);
    }

    private void requestMachine(Person person) {
        if (!person.isWaiting()) return;
        send(new PoolEvent.Requested(person.id), false);
        world.scheduler.scheduleAfter(POLL_INTERVAL, () -> requestMachine(person));
    }

    private void send(PoolEvent event, boolean all) {
        List<SimulatedPoolProcess> up = new ArrayList<>(world.managers.stream()
                .filter(manager -> manager.process.isUp())
                .toList());
        while (!all && up.size() > 1) up.remove(world.random.nextInt(up.size()));
        for (SimulatedPoolProcess manager : up) manager.process.receive(() -> manager.on(event));
    }

    void onAssigned(UserId user, SlotToken token, Duration waited) {
        world.invariants.given(user, token);
        Person person = people.get(user);
        if (person == null || !person.isWaiting()) return;
        person.at = Optional.of(token);
        person.failures = 0;
        if (person.servedAfter < 0) {
            person.servedAt = world.scheduler.now();
            person.servedAfter = person.servedAt - person.arrivedAt;
        }
        send(new PoolEvent.Left(user), true);
        work(person, token);
    }

    private void work(Person person, SlotToken token) {
        if (!person.at.equals(Optional.of(token))) return;
        if (world.scheduler.now() >= person.servedAt + person.input.stay()) {
            leave(person);
            return;
        }
        Optional<SimulatedCloudMachine> machine = world.cloud.machine(token).filter(SimulatedCloudMachine::works);
        if (machine.isPresent()) machine.get().used();
        else if (++person.failures > 2) {
            // The instance does not respond, so the user releases it and requests another.
            person.at = Optional.empty();
            send(new PoolEvent.Released(person.id), true);
            requestMachine(person);
            return;
        }
        // Some users pause for about as long as the idle timeout.
        boolean thinks = world.random.nextInt(8) == 0;
        long pause = thinks ? world.random.nextLong(280, 320) * PoolScenario.SECOND : INPUT_INTERVAL;
        world.scheduler.scheduleAfter(pause, () -> work(person, token));
    }

    private void leave(Person person) {
        person.left = true;
        person.at = Optional.empty();
        if (person.input.givesBack()) send(new PoolEvent.Released(person.id), true);
    }

    /// Returns the user who is currently working on this instance.
    Optional<UserId> userOf(SimulatedCloudMachine machine) {
        return people.values().stream()
                .filter(person -> person.at.equals(Optional.of(machine.token)))
                .map(person -> person.id)
                .findFirst();
    }
}
