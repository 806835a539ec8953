package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Measures the CPU time of commands that the real `carrel` script starts, with and without the startup cache. The
/// parameter `runs` is the number of runs of each command.
@Needs(Needs.Thing.ROOT)
@LongScenario("growth")
class CommandCostTest {
    private static final int RUNS = Integer.getInteger("carrel.runs", 5);
    /// A duration as the shell's `times` prints it.
    private static final Pattern TIME = Pattern.compile("(\\d+)m([\\d.]+)s");

    @Test
    void the_startup_cache_halves_the_cpu_time_of_a_command() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("", "--end-sessions")) {
            Path release = carrel.state().resolve("release");
            carrel.program = InstalledRelease.in(release);
            carrel.startAgain(InstalledRelease.FIRST_START_TIMEOUT);
            assertThat(release.resolve("program/carrel.jsa")).exists();
            // The script ignores a cache whose ties are missing.
            Path ties = release.resolve("program/.aot-ties");
            Path moved = release.resolve("ties");
            double cached = 0;
            double uncached = 0;
            double version = 0;
            for (int run = 0; run < RUNS; run++) {
                cached += cpuSeconds(carrel, "sessions");
                version += cpuSeconds(carrel, "--version");
                Files.move(ties, moved);
                uncached += cpuSeconds(carrel, "sessions");
                Files.move(moved, ties);
            }
            System.out.printf(
                    Locale.ROOT,
                    "| carrel sessions | %.2f s of CPU | %.2f s without the cache | share %.2f | --version %.2f s |%n",
                    cached / RUNS,
                    uncached / RUNS,
                    cached / uncached,
                    version / RUNS);
            assertThat(cached / uncached).isLessThanOrEqualTo(0.5);
        }
    }

    private static double cpuSeconds(RunningCarrel carrel, String argument) throws Exception {
        List<String> timed = new ArrayList<>(List.of("env", "LC_ALL=C", "sh", "-c", "\"$@\" && times", "sh"));
        timed.addAll(carrel.program);
        CommandResult result = carrel.commandOf(timed, argument);
        assertThat(result.status()).as(result.output()).isZero();
        // The last line has the user time and the system time of the shell's children.
        return TIME.matcher(result.output().lines().toList().getLast())
                .results()
                .mapToDouble(time -> 60 * Double.parseDouble(time.group(1)) + Double.parseDouble(time.group(2)))
                .sum();
    }
}
