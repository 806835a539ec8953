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
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.RentedMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A simulated cloud provider whose machines are small web servers in this process, each with its own ports. The pool
/// manager, the agents and the request routing are real. The machines stop when the process exits.
public final class DemoMachines implements MachineEngine {
    private static final Logger log = LoggerFactory.getLogger(DemoMachines.class);
    private static final Duration TERMINATED_RETENTION = Duration.ofHours(1);

    private final String orderKey;
    private final Path directory;
    private final InstantSource time;
    private final Map<SlotToken, DemoMachine> machines = new HashMap<>();
    private int launched;

    /// @param orderKey the public key that verifies pool managers' commands
    /// @param directory a dedicated directory; its existing content belongs to former machines and is deleted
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
        Instant old = time.instant().minus(TERMINATED_RETENTION);
        machines.values().removeIf(machine -> machine.endedBefore(old));
        return machines.values().stream().map(DemoMachine::found).toList();
    }

    @Override
    public synchronized PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant decided) {
        DemoMachine known = machines.get(token);
        if (known != null) return new PoolEvent.Launched(token, known.status());
        try {
            launched++;
            String id = "demo-" + launched;
            DemoMachine fresh = new DemoMachine(token, id, orderKey, directory.resolve(token.text()), time);
            machines.put(token, fresh);
            return new PoolEvent.Launched(token, fresh.status());
        } catch (IOException failed) {
            log.warn("could not start a machine for the demo pool cause=\"{}\"", failed.toString());
            return new PoolEvent.Refused(token, Refusal.CAPACITY);
        }
    }

    /// Always refuses, because simulated machines cannot be stopped and restarted.
    @Override
    public Optional<PoolEvent.Refused> start(SlotToken token) {
        return Optional.of(new PoolEvent.Refused(token, Refusal.IMPOSSIBLE));
    }

    @Override
    public void terminate(SlotToken token) throws IOException {
        machine(token).terminate();
    }

    @Override
    public void tag(SlotToken token, RentedMachine.Notes notes, Instant now) throws IOException {
        machine(token).note(notes);
    }

    /// Does nothing, because the machine's agent tracks activity.
    @Override
    public void used(SlotToken token, Instant at) {}

    private synchronized DemoMachine machine(SlotToken token) throws IOException {
        DemoMachine machine = machines.get(token);
        if (machine == null) throw new IOException("machine not found: " + token);
        return machine;
    }

    @Override
    public synchronized void close() {
        machines.values().forEach(DemoMachine::terminate);
    }
}
