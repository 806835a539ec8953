package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;

/// People who want machines: their pages ask again and again, each time another manager, until they have one. Then they
/// type now and then.
final class PoolUsers {
    private static final long ASKS = 25 * PoolScenario.SECOND;
    private static final long TYPES = 40 * PoolScenario.SECOND;

    static final class Person {
        final UserId id;
        final long came;
        private final PoolInput.Comes input;
        Optional<SlotToken> at = Optional.empty();
        long servedAfter = -1;
        private long servedAt;
        private int troubles;
        boolean left;

        Person(PoolInput.Comes input) {
            this.input = input;
            this.id = new UserId("u" + input.user());
            this.came = input.at();
        }

        boolean waits() {
            return !left && at.isEmpty();
        }
    }

    private final PoolWorld world;
    final Map<UserId, Person> people = new LinkedHashMap<>();

    PoolUsers(PoolWorld world) {
        this.world = world;
    }

    void comes(PoolInput.Comes input) {
        Person person = new Person(input);
        people.put(person.id, person);
        ask(person);
    }

    private void ask(Person person) {
        if (!person.waits()) return;
        tell(new PoolEvent.Wanted(person.id), false);
        world.agenda.in(ASKS, () -> ask(person));
    }

    private void tell(PoolEvent event, boolean all) {
        List<SimulatedManager> up = new ArrayList<>(
                world.managers.stream().filter(manager -> manager.life.isUp()).toList());
        while (!all && up.size() > 1) up.remove(world.random.nextInt(up.size()));
        for (SimulatedManager manager : up) manager.life.receive(() -> manager.on(event));
    }

    void given(UserId user, SlotToken token, Duration waited) {
        world.invariants.given(user, token);
        Person person = people.get(user);
        if (person == null || !person.waits()) return;
        person.at = Optional.of(token);
        person.troubles = 0;
        if (person.servedAfter < 0) {
            person.servedAt = world.agenda.now();
            person.servedAfter = person.servedAt - person.came;
        }
        tell(new PoolEvent.Left(user), true);
        works(person, token);
    }

    private void works(Person person, SlotToken token) {
        if (!person.at.equals(Optional.of(token))) return;
        if (world.agenda.now() >= person.servedAt + person.input.stay()) {
            leave(person);
            return;
        }
        Optional<CloudMachine> machine = world.cloud.machine(token).filter(CloudMachine::works);
        if (machine.isPresent()) machine.get().used();
        else if (++person.troubles > 2) {
            // "it doesn't answer: give it back and get me another"
            person.at = Optional.empty();
            tell(new PoolEvent.Done(person.id), true);
            ask(person);
            return;
        }
        // some think for about as long as a machine may be idle
        boolean thinks = world.random.nextInt(8) == 0;
        long pause = thinks ? world.random.nextLong(280, 320) * PoolScenario.SECOND : TYPES;
        world.agenda.in(pause, () -> works(person, token));
    }

    private void leave(Person person) {
        person.left = true;
        person.at = Optional.empty();
        if (person.input.givesBack()) tell(new PoolEvent.Done(person.id), true);
    }

    /// Who is just now at work on this machine.
    Optional<UserId> at(CloudMachine machine) {
        return people.values().stream()
                .filter(person -> person.at.equals(Optional.of(machine.token)))
                .map(person -> person.id)
                .findFirst();
    }
}
