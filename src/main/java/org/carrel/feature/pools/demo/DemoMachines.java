package org.carrel.feature.pools.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An engine whose machines are small web servers in this program, each at ports of its own. Everything around them is
/// real: the manager, the agent inside, the way of a request. They end with the program.
public final class DemoMachines implements MachineEngine {
    private static final Logger log = LoggerFactory.getLogger(DemoMachines.class);
    private static final Duration LISTED = Duration.ofHours(1);

    private final String orderKey;
    private final Path directory;
    private final InstantSource time;
    private final Map<SlotToken, DemoMachine> machines = new HashMap<>();
    private int launched;

    /// @param orderKey  by which machines know orders of managers
    /// @param directory its own; what lies there is of machines that are gone
    public DemoMachines(String orderKey, Path directory, InstantSource time) throws IOException {
        this.orderKey = orderKey;
        this.directory = directory;
        this.time = time;
        remove(directory);
    }

    private static void remove(Path directory) throws IOException {
        if (Files.notExists(directory)) return;
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Override
    public synchronized List<Found> list() {
        Instant old = time.instant().minus(LISTED);
        machines.values().removeIf(machine -> machine.endedBefore(old));
        return machines.values().stream().map(DemoMachine::found).toList();
    }

    @Override
    public synchronized PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant decided) {
        DemoMachine known = machines.get(token);
        if (known != null) return new PoolEvent.Launched(token, known.standing());
        try {
            launched++;
            String id = "demo-" + launched;
            DemoMachine fresh = new DemoMachine(token, id, orderKey, directory.resolve(token.text()), time);
            machines.put(token, fresh);
            return new PoolEvent.Launched(token, fresh.standing());
        } catch (IOException failed) {
            log.warn("could not start a machine for the demo pool cause=\"{}\"", failed.toString());
            return new PoolEvent.Refused(token, Refusal.CAPACITY);
        }
    }

    /// None of them is ever switched off to be started again.
    @Override
    public Optional<PoolEvent.Refused> start(SlotToken token) {
        return Optional.of(new PoolEvent.Refused(token, Refusal.IMPOSSIBLE));
    }

    @Override
    public void terminate(SlotToken token) throws IOException {
        machine(token).end();
    }

    @Override
    public void note(SlotToken token, RentedMachine.Notes notes, Instant now) throws IOException {
        machine(token).note(notes);
    }

    /// The agent inside knows.
    @Override
    public void used(SlotToken token, Instant at) {}

    private synchronized DemoMachine machine(SlotToken token) throws IOException {
        DemoMachine machine = machines.get(token);
        if (machine == null) throw new IOException("machine not found: " + token);
        return machine;
    }

    @Override
    public synchronized void close() {
        machines.values().forEach(DemoMachine::end);
    }
}
