package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Measures the CPU time of commands that the real `carrel` script starts, beside release 0.17.0, which the
/// parameter `from` names. The parameter `runs` is the number of runs of each command.
@Needs(Needs.Thing.ROOT)
@LongScenario("growth")
class CommandCostTest {
    private static final int RUNS = Integer.getInteger("carrel.runs", 5);
    /// A duration as the shell's `times` prints it.
    private static final Pattern TIME = Pattern.compile("(\\d+)m([\\d.]+)s");

    @Test
    void a_command_needs_half_the_cpu_time_of_one_without_a_startup_cache() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("", "--end-sessions")) {
            carrel.program = InstalledRelease.current();
            carrel.startAgain(InstalledRelease.FIRST_START_TIMEOUT);
            assertThat(InstalledRelease.DIRECTORY.resolve("program/carrel.jsa")).exists();
            List<String> older = InstalledRelease.of(
                    Path.of(System.getProperty("carrel.from")), carrel.state().resolve("older"));
            double current = 0;
            double released = 0;
            double version = 0;
            for (int run = 0; run < RUNS; run++) {
                current += cpuSeconds(carrel, carrel.program, "sessions");
                version += cpuSeconds(carrel, carrel.program, "--version");
                released += cpuSeconds(carrel, older, "sessions");
            }
            System.out.printf(
                    Locale.ROOT,
                    "| carrel sessions | %.2f s of CPU | %.2f s in 0.17.0 | share %.2f | --version %.2f s |%n",
                    current / RUNS,
                    released / RUNS,
                    current / released,
                    version / RUNS);
            if (Timings.ARE_CHECKED) assertThat(current / released).isLessThanOrEqualTo(0.5);
        }
    }

    private static double cpuSeconds(RunningCarrel carrel, List<String> program, String argument) throws Exception {
        List<String> timed = new ArrayList<>(List.of("env", "LC_ALL=C", "sh", "-c", "\"$@\" && times", "sh"));
        timed.addAll(program);
        CommandResult result = carrel.commandOf(timed, argument);
        assertThat(result.status()).as(result.output()).isZero();
        // The last line has the user time and the system time of the shell's children.
        return TIME.matcher(result.output().lines().toList().getLast())
                .results()
                .mapToDouble(time -> 60 * Double.parseDouble(time.group(1)) + Double.parseDouble(time.group(2)))
                .sum();
    }
}
