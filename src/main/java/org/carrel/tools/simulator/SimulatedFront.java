package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.base.simulation.Violation;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.model.BalancerEffect;
import org.carrel.feature.fronts.model.BalancerEvent;
import org.carrel.feature.fronts.model.BalancerState;

/// One front, from one start to its death: `BalancerState` decides, as in the program.
final class SimulatedFront {
    /// how long it takes until a connection that nothing is heard of is given up
    private static final long GIVEN_UP = 5_000_000;
    /// from the call to the greeting
    static final long GREETING = 2_000;

    /// @param work    microseconds
    /// @param hangsUp after so long without a connection
    record Client(long number, long came, long work, long hangsUp) {}

    /// Of one client to one copy. Each is another one.
    static final class Connection {
        final Client client;
        final SimulatedCopy copy;
        /// whether the front knows what became of the call
        boolean answered;

        Connection(Client client, SimulatedCopy copy) {
            this.client = client;
            this.copy = copy;
        }
    }

    record Word(SimulatedFront front, SimulatedCopy copy, long number) {}

    final int number;
    private final FrontWorld world;
    private final BalancerState balancerState;
    private final FrontRules rules;
    /// who has neither a connection nor an answer; what `BalancerState` should know
    private final Map<Long, Client> seeking = new HashMap<>();
    /// those of them for whom no copy is being asked
    private final TreeMap<Long, Client> line = new TreeMap<>();
    private final Map<SessionId, Word> words = new HashMap<>();
    private final Set<Connection> open = new LinkedHashSet<>();
    private long wordsLeft;
    private long known;
    boolean alive = true;

    SimulatedFront(FrontWorld world, int number, long lot) {
        this.world = world;
        this.number = number;
        this.rules = new FrontRules(
                FrontRules.DEFAULT_PORT,
                List.of(),
                world.scenario.seats(),
                world.scenario.waiting(),
                Duration.ofNanos(world.scenario.patience() * 1000),
                Optional.empty(),
                Optional.empty());
        this.balancerState = new BalancerState(rules, lot);
        world.agenda.in(100_000, this::tick);
    }

    private void tick() {
        if (!alive) return;
        tell(new BalancerEvent.Tick(), Optional.empty());
        world.agenda.in(100_000, this::tick);
    }

    /// @param edition later ones are higher
    void know(long edition, Set<SessionId> taking) {
        if (!alive || edition < known) return;
        known = edition;
        tell(new BalancerEvent.Copies(taking), Optional.empty());
    }

    void came(Client client) {
        if (!alive) return;
        seeking.put(client.number(), client);
        tell(new BalancerEvent.Came(client.number()), Optional.of(client));
        if (client.hangsUp() > 0) world.agenda.in(client.hangsUp(), () -> hangUp(client));
    }

    boolean isBusy() {
        return !seeking.isEmpty() || !open.isEmpty();
    }

    /// Who has waited longest.
    long waitsSince() {
        return line.isEmpty() ? Long.MAX_VALUE : line.firstEntry().getValue().came();
    }

    void die() {
        alive = false;
        for (Connection connection : open) world.surely(() -> connection.copy.leave(connection));
        for (Word word : words.values()) world.surely(() -> word.copy().gate.takeWordBack(word));
    }

    /// @param about who will be in line if nothing is done for it
    private void tell(BalancerEvent event, Optional<Client> about) {
        world.note(number, event);
        List<BalancerEffect> effects = balancerState.on(event, Instant.EPOCH.plusNanos(world.agenda.now() * 1000));
        about.ifPresent(client -> line.put(client.number(), client));
        for (BalancerEffect effect : effects) {
            world.note(number, effect);
            switch (effect) {
                case BalancerEffect.Ask(var client, var copy) -> ask(taken(client), world.copy(copy));
                case BalancerEffect.TurnAway(var client) -> turnAway(taken(client));
                case BalancerEffect.LeaveWord(var copy, var waited) -> leaveWord(world.copy(copy), waited);
                case BalancerEffect.TakeWordBack(var copy) -> takeWordBack(copy);
            }
        }
    }

    private Client taken(long number) {
        Client client = line.remove(number);
        if (client == null)
            throw new Violation(
                    "lost", "the TCP listener routed client " + number + ", although that client was not in its queue");
        return client;
    }

    // ---- connections

    private void ask(Client client, SimulatedCopy copy) {
        if (!line.isEmpty() && line.firstKey() < client.number())
            Invariants.fail(
                    "P15",
                    "TCP listener " + number + " routed client " + client.number()
                            + " to a replica while the earlier client " + line.firstKey() + " was still waiting");
        Connection connection = new Connection(client, copy);
        open.add(connection);
        world.agenda.in(GIVEN_UP, () -> {
            if (!connection.answered) refused(connection, false);
        });
        world.send(copy, () -> {
            if (!alive || !open.contains(connection)) return;
            if (copy.enter(connection)) world.agenda.in(GREETING, () -> world.send(copy, () -> seated(connection)));
            else world.send(copy, () -> refused(connection, true));
        });
    }

    private void seated(Connection connection) {
        if (!alive || !open.contains(connection)) return;
        connection.answered = true;
        Client client = connection.client;
        if (seeking.remove(client.number()) == null) {
            // it hung up meanwhile
            closed(connection);
            return;
        }
        world.served(client);
        tell(new BalancerEvent.Seated(client.number()), Optional.empty());
        world.agenda.in(client.work(), () -> closed(connection));
    }

    private void refused(Connection connection, boolean full) {
        if (!alive || !open.remove(connection)) return;
        // it may have got in, and hears that nobody is there any more
        if (!full) world.surely(() -> connection.copy.leave(connection));
        connection.answered = true;
        Client client = connection.client;
        tell(
                new BalancerEvent.Refused(client.number(), connection.copy.id, full),
                Optional.ofNullable(seeking.get(client.number())));
    }

    /// By either side.
    void closed(Connection connection) {
        if (!connection.answered) {
            refused(connection, false);
            return;
        }
        if (!alive || !open.remove(connection)) return;
        world.surely(() -> connection.copy.leave(connection));
        tell(new BalancerEvent.Left(connection.copy.id), Optional.empty());
    }

    private void hangUp(Client client) {
        if (!alive || seeking.remove(client.number()) == null) return;
        line.remove(client.number());
        tell(new BalancerEvent.Gone(client.number()), Optional.empty());
    }

    private void turnAway(Client client) {
        seeking.remove(client.number());
        long waited = world.agenda.now() - client.came();
        if (waited < world.scenario.patience() && line.size() < rules.waiting())
            Invariants.fail(
                    "lost",
                    "client " + client.number() + " was rejected after waiting " + waited / 1e6
                            + " seconds, although its timeout had not expired");
    }

    // ---- words

    private void leaveWord(SimulatedCopy copy, Duration waited) {
        Word word = new Word(this, copy, wordsLeft++);
        words.put(copy.id, word);
        world.agenda.in(BalancerState.WORD_LIFE.toNanos() / 1000, () -> answered(word));
        world.send(copy, () -> {
            if (!isLeft(word)) return;
            Instant since = Instant.EPOCH.plusNanos(world.agenda.now() * 1000).minus(waited);
            copy.gate.leaveWord(word, since, world.scenario.seats());
            copy.look();
        });
    }

    private boolean isLeft(Word word) {
        return alive && word.equals(words.get(word.copy().id));
    }

    void answered(Word word) {
        if (!isLeft(word)) return;
        takeWordBack(word.copy().id);
        tell(new BalancerEvent.Room(word.copy().id), Optional.empty());
    }

    private void takeWordBack(SessionId copy) {
        Word word = words.remove(copy);
        if (word != null) world.surely(() -> word.copy().gate.takeWordBack(word));
    }

    /// When all is over.
    void settled() {
        if (!alive) return;
        if (!seeking.isEmpty())
            Invariants.fail(
                    "lost",
                    "TCP listener " + number + " neither served nor rejected these clients: " + seeking.keySet());
        if (balancerState.waiting() > 0 || !words.isEmpty())
            Invariants.fail(
                    "rest",
                    "TCP listener " + number + " still has waiting clients or unanswered"
                            + " connection requests at the end of the simulation: " + balancerState.waiting() + ", "
                            + words);
    }
}
