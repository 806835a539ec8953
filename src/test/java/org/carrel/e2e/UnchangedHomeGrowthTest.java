package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Measures one cycle of snapshots for an unchanged home, as a multiple of `du`. The parameter `files` is the size
/// of the home. Only the interval and the disk reserve differ from the defaults.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL, Needs.Thing.RSYNC})
@LongScenario("growth")
class UnchangedHomeGrowthTest {
    private static final int FULL_SIZE = 100_000;
    private static final int FILES = Integer.getInteger("carrel.files", FULL_SIZE);
    private static final double MAX_RATIO = 1.5;
    private static final int CYCLES = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /// Everything that a cycle can write to, below the node's state directory.
    private static final List<String> WATCHED = List.of(
            "homes/.replica.ada",
            "homes/.replica.ada/snapshots",
            "homes/.labels/.replica.ada",
            "homes/.labels/ada",
            "home/replicas",
            "home/pending-snapshots/ada");

    /// CPU time in clock ticks.
    /// @param programs the part that was used outside the JVMs
    private record Cpu(long all, long programs) {}

    @Test
    void an_unchanged_home_costs_one_walk_and_writes_nothing() throws Exception {
        String settings =
                "homes: {replicas: {every: 5s, free-percent: 0}}\napps:\n  desk: " + StubApp.settings("files: true, ");
        try (RunningCarrel carrel = RunningCarrel.prepared(settings)) {
            carrel.program = InstalledRelease.current();
            carrel.startAgain(InstalledRelease.FIRST_START_TIMEOUT);
            Path state = carrel.state().resolve("n");
            Path home = state.resolve("homes/ada");
            Path library = createLibrary(carrel.state().resolve("library"));
            carrel.start("ada", "desk", "open");
            run("chown", "-R", "--reference=" + home, library.toString());
            Path marker = Files.move(library, home.resolve("library")).resolve("marker");
            Await.until(
                    "the first copy", TIMEOUT, () -> Files.exists(state.resolve("homes/.replica.ada/files/library")));
            // The first copy may have started too soon after the last change, which causes a second one.
            for (int cycle = 0; cycle < 2; cycle++) awaitRead(marker);

            awaitEndOfCycle(carrel);
            Map<String, Object> written = changeTimes(state);
            Cpu before = cpu(carrel);
            // The machine's speed varies, so each cycle is followed by its own run of du.
            double duTicks = 0;
            for (int cycle = 0; cycle < CYCLES; cycle++) {
                awaitRead(marker);
                awaitEndOfCycle(carrel);
                duTicks += duTicks(marker) / CYCLES;
            }
            double cycleTicks = (cpu(carrel).all() - before.all()) / (double) CYCLES;
            long writes = countChanges(written, state);

            written = changeTimes(state);
            carrel.stop();
            carrel.startAgain();
            before = cpu(carrel);
            awaitRead(marker);
            awaitEndOfCycle(carrel);
            Cpu after = cpu(carrel);
            // The next cycle shows that the first one has finished its writes.
            awaitRead(marker);
            long restartWrites = countChanges(written, state);

            double restartRatio = (after.programs() - before.programs()) / duTicks;
            System.out.println("| unchanged home | files | CPU, as a multiple of du | paths written |");
            print("a cycle", cycleTicks / duTicks, writes);
            print("first cycle after a restart, without the JVMs", restartRatio, restartWrites);
            print("the same, with the JVMs warming up", (after.all() - before.all()) / duTicks, restartWrites);

            assertThat(writes).isZero();
            assertThat(restartWrites).isZero();
            // In a small home, the fixed cost of starting a program outweighs the walk.
            if (FILES < FULL_SIZE) return;
            assertThat(cycleTicks / duTicks).isLessThanOrEqualTo(MAX_RATIO);
            assertThat(restartRatio).isLessThanOrEqualTo(MAX_RATIO);
        }
    }

    private static void print(String what, double ratio, long writes) {
        System.out.printf(Locale.ROOT, "| %s | %,d | %.2f | %d |%n", what, FILES, ratio, writes);
    }

    /// Eight files share a folder, as in a package library.
    private static Path createLibrary(Path library) throws IOException {
        for (int file = 0; file < FILES; file++) {
            Path folder = library.resolve("package" + file / 400).resolve("part" + file / 8);
            if (file % 8 == 0) Files.createDirectories(folder);
            Files.createFile(folder.resolve("file" + file));
        }
        // With the mount option relatime, each read updates the access time of a folder that is dated in the future.
        Files.setLastModifiedTime(
                Files.createDirectory(library.resolve("marker")),
                FileTime.from(Instant.now().plus(Duration.ofDays(1))));
        return library;
    }

    /// Each cycle reads the marker once, so the time between two reads is exactly one cycle.
    private static void awaitRead(Path marker) throws Exception {
        Instant last = accessTime(marker).plusSeconds(1);
        Instant deadline = Instant.now().plus(TIMEOUT);
        // `Await` would poll too rarely to catch each cycle at the same point.
        while (!accessTime(marker).isAfter(last)) {
            assertThat(Instant.now())
                    .as("a cycle reads the home (not visible with noatime)")
                    .isBefore(deadline);
            Thread.sleep(10);
        }
    }

    private static Instant accessTime(Path file) throws IOException {
        return ((FileTime) Files.getAttribute(file, "lastAccessTime")).toInstant();
    }

    private static void awaitEndOfCycle(RunningCarrel carrel) throws Exception {
        Await.until(
                "the end of the cycle",
                TIMEOUT,
                () -> processes(carrel).noneMatch(it -> runs(it, "find") || runs(it, "rsync")));
    }

    private static Map<String, Object> changeTimes(Path state) throws IOException {
        Map<String, Object> times = new HashMap<>();
        for (String name : WATCHED) {
            Path path = state.resolve(name);
            times.put(name, Files.exists(path) ? Files.getAttribute(path, "unix:ctime") : "missing");
        }
        return times;
    }

    private static long countChanges(Map<String, Object> before, Path state) throws IOException {
        return changeTimes(state).entrySet().stream()
                .filter(now -> !now.getValue().equals(before.get(now.getKey())))
                .count();
    }

    private static Stream<ProcessHandle> processes(RunningCarrel carrel) {
        ProcessHandle node = ProcessHandle.of(carrel.pid()).orElseThrow();
        return Stream.concat(Stream.of(node), node.descendants());
    }

    private static boolean runs(ProcessHandle process, String program) {
        return process.info().command().orElse("").endsWith("/" + program);
    }

    private static Cpu cpu(RunningCarrel carrel) throws IOException {
        long all = 0;
        long programs = 0;
        for (ProcessHandle process : processes(carrel).toList()) {
            try {
                Cpu used = cpu(process);
                all += used.all();
                programs += runs(process, "java") ? used.programs() : used.all();
            } catch (NoSuchFileException ended) {
                // Its time has passed to its parent.
            }
        }
        return new Cpu(all, programs);
    }

    /// Reads utime, stime, cutime and cstime. Source: proc_pid_stat(5).
    private static Cpu cpu(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long children = Long.parseLong(fields[13]) + Long.parseLong(fields[14]);
        return new Cpu(Long.parseLong(fields[11]) + Long.parseLong(fields[12]) + children, children);
    }

    /// Walks the library without the marker, whose access time shows the cycles.
    private static double duTicks(Path marker) throws Exception {
        long before = cpu(ProcessHandle.current()).programs();
        run("sh", "-c", "exec du -s \"$1\"/package*", "sh", marker.getParent().toString());
        return Math.max(1, cpu(ProcessHandle.current()).programs() - before);
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(process.waitFor()).isZero();
    }
}
