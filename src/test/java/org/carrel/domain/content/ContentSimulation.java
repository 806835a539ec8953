package org.carrel.domain.content;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.simulation.InvariantViolation;
import org.carrel.base.simulation.SimulatedProcess;
import org.carrel.base.simulation.Simulation;
import org.carrel.base.simulation.StatelessRandom;
import org.carrel.domain.Digest;

/// Runs the decisions about content on three nodes with two users each, under lost and corrupt messages, restarts and
/// lost disks. It checks four rules:
/// * `INTACT`: a node stores only bytes that match their digest.
/// * `KEPT`: a node deletes nothing that a user needs, or that the node has just confirmed to have.
/// * `COPIED`: after the faults end, every node gets each needed file of which a copy is left.
/// * `CLEANED`: in the end, no node has any other file.
public final class ContentSimulation extends Simulation {
    public static final int SEEDS = 40;

    private static final long SECOND = 1_000_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long FAULTS_END = 240 * MINUTE;
    private static final int PIECE_BYTES = 4;
    private static final int FILES = 12;
    private static final List<RetryPace> USERS = List.of(RetryPace.STEADY, RetryPace.SLOWING);

    private final Random random;
    private final List<Machine> machines = List.of(new Machine(), new Machine(), new Machine());

    /// The user that needs each file, according to the replicated records.
    private final Map<Digest, RetryPace> records = new LinkedHashMap<>();

    private long changes;

    private record Copy(String text, Instant storedAt) {}

    private ContentSimulation(long seed) {
        random = new Random(StatelessRandom.mix(seed));
    }

    /// Returns the first violation up to this seed. `PlantedBug` calls this method by reflection.
    public static Optional<String> brokenBy(long lastSeed) {
        return LongStream.rangeClosed(1, lastSeed)
                .boxed()
                .flatMap(seed -> new ContentSimulation(seed)
                        .findViolation().map(it -> it.sentence() + " (seed " + seed + ")").stream())
                .findFirst();
    }

    @Override
    public void run() {
        for (int lost = random.nextInt(4); lost > 0; lost--) need(ArchiveStore.digest("lost for good " + lost));
        machines.forEach(Machine::start);
        for (int i = 0; i < 200; i++) scheduler.scheduleAt(random.nextLong(FAULTS_END), this::act);
        runUntil(() -> FAULTS_END + 60 * MINUTE);
        Set<Digest> surviving = new HashSet<>();
        machines.forEach(machine -> surviving.addAll(machine.disk.keySet()));
        require(records.keySet().containsAll(surviving), "CLEANED", "an unneeded file is left");
        for (Machine machine : machines)
            require(machine.disk.keySet().equals(surviving), "COPIED", "a node lacks a file");
    }

    private void act() {
        Machine machine = machines.get(random.nextInt(machines.size()));
        String text = "x".repeat(random.nextInt(FILES));
        Digest digest = ArchiveStore.digest(text);
        switch (random.nextInt(10)) {
            case 0 -> machine.restart(random.nextInt(3) == 0);
            case 1, 2 -> {
                machine.process.receive(() -> machine.upload(digest, text));
                scheduler.scheduleAfter(random.nextLong(MINUTE), () -> need(digest));
            }
            // A rollback refers to an old file without storing it again.
            case 3 -> need(digest);
            case 4 -> machine.process.receive(() -> machine.confirm(digest));
            default -> {
                records.remove(digest);
                changes++;
            }
        }
    }

    private void need(Digest digest) {
        RetryPace user = USERS.get(random.nextInt(USERS.size()));
        records.put(digest, user);
        changes++;
        for (Machine machine : machines) machine.process.receive(() -> machine.supply(user));
    }

    private Stream<Digest> neededBy(RetryPace user) {
        return records.keySet().stream().filter(it -> records.get(it) == user);
    }

    private boolean fails() {
        return scheduler.now() < FAULTS_END && random.nextInt(6) == 0;
    }

    private Instant now() {
        return Instant.EPOCH.plus(scheduler.now(), ChronoUnit.MICROS);
    }

    private static void require(boolean holds, String rule, String detail) {
        if (!holds) throw new InvariantViolation(rule, detail);
    }

    private final class Machine {
        final SimulatedProcess process = new SimulatedProcess(scheduler);
        final Map<Digest, Copy> disk = new LinkedHashMap<>();
        final Set<RetryPace> opened = EnumSet.noneOf(RetryPace.class);
        final Set<RetryPace> downloading = EnumSet.noneOf(RetryPace.class);
        final Map<RetryPace, Integer> rounds = new EnumMap<>(RetryPace.class);
        final Map<Digest, Long> confirmedUntil = new HashMap<>();
        DownloadSchedule schedule;
        ContentRetention retention;

        void start() {
            process.start();
            schedule = new DownloadSchedule();
            retention = new ContentRetention(Duration.ofMinutes(5));
            for (RetryPace user : USERS) process.scheduleAfter(random.nextLong(2 * MINUTE), () -> open(user));
            cleanUp();
        }

        void open(RetryPace user) {
            opened.add(user);
            changes++;
            if (opened.size() == USERS.size()) retention.markAllUsersAdded();
            supply(user);
        }

        void restart(boolean losesDisk) {
            if (!process.isUp()) return;
            process.kill();
            opened.clear();
            downloading.clear();
            confirmedUntil.clear();
            if (losesDisk) disk.clear();
            scheduler.scheduleAfter(random.nextLong(10 * MINUTE), this::start);
        }

        void upload(Digest digest, String text) {
            store(digest, text);
            confirm(digest);
        }

        void confirm(Digest digest) {
            retention.use(digest, now());
            confirmedUntil.put(digest, scheduler.now() + 10 * MINUTE);
        }

        void store(Digest digest, String text) {
            require(ArchiveStore.digest(text).equals(digest), "INTACT", "a node stored " + text);
            disk.put(digest, new Copy(text, now()));
            schedule.forget(digest);
        }

        void supply(RetryPace user) {
            if (!opened.contains(user) || downloading.contains(user)) return;
            int round = rounds.merge(user, 1, Integer::sum);
            List<Digest> missing =
                    neededBy(user).filter(it -> !disk.containsKey(it)).toList();
            List<Digest> due = schedule.due(missing, user, now());
            if (due.isEmpty()) {
                schedule.pause(missing, user, now())
                        .ifPresent(pause -> process.scheduleAfter(pause.toNanos() / 1000, () -> {
                            if (rounds.get(user) == round) supply(user);
                        }));
                return;
            }
            downloading.add(user);
            new Download(user, due.getFirst()).askNextNode();
        }

        /// Time passes between asking the users and deleting, so the answer can be out of date.
        void cleanUp() {
            retention.forgetOldUses(now());
            var needs = new ContentRetention.Needs(
                    opened.stream().flatMap(ContentSimulation.this::neededBy).collect(Collectors.toSet()), changes);
            process.scheduleAfter(random.nextLong(MINUTE), () -> {
                disk.entrySet().removeIf(it -> deletes(it.getKey(), it.getValue(), needs));
                process.scheduleAfter(2 * MINUTE, this::cleanUp);
            });
        }

        boolean deletes(Digest digest, Copy copy, ContentRetention.Needs needs) {
            if (retention.decide(digest, copy.storedAt(), needs, changes, now()) != ContentRetention.Verdict.DELETE)
                return false;
            require(!records.containsKey(digest), "KEPT", "a needed file was deleted");
            require(confirmedUntil.getOrDefault(digest, 0L) < scheduler.now(), "KEPT", "a confirmed file was deleted");
            return true;
        }

        private final class Download {
            final RetryPace user;
            final Digest digest;
            final Iterator<Machine> sources =
                    machines.stream().filter(it -> !it.equals(Machine.this)).iterator();

            Download(RetryPace user, Digest digest) {
                this.user = user;
                this.digest = digest;
            }

            void askNextNode() {
                if (sources.hasNext())
                    request(sources.next(), new PieceVerifier(digest, PIECE_BYTES, Digests.sha256()), "");
                else {
                    schedule.failed(digest, now());
                    end();
                }
            }

            void request(Machine source, PieceVerifier verifier, String received) {
                Copy copy = source.disk.get(digest);
                // A missing file is as slow as a lost message here, so that it could starve the other downloads.
                if (copy == null || !source.process.isUp() || fails()) {
                    process.scheduleAfter(30 * SECOND, this::askNextNode);
                    return;
                }
                String rest = copy.text().substring((int) verifier.offset());
                String sent = rest.substring(0, Math.min(PIECE_BYTES, rest.length()));
                String piece = fails() ? sent.replaceFirst("x", random.nextBoolean() ? "y" : "") : sent;
                process.scheduleAfter(random.nextLong(SECOND), () -> {
                    switch (verifier.add(piece.getBytes(StandardCharsets.UTF_8))) {
                        case PARTIAL -> request(source, verifier, received + piece);
                        case CORRUPT -> askNextNode();
                        case COMPLETE -> {
                            store(digest, received + piece);
                            end();
                        }
                    }
                });
            }

            void end() {
                downloading.remove(user);
                supply(user);
            }
        }
    }
}
