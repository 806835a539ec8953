package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Compares the CPU time of a start, a stop and an idle session beside few and beside many other processes. The
/// time is that of the node and all its descendants, which include the starter, its programs and the sessions.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL, Needs.Thing.CGROUPS})
@LongScenario("growth")
class SessionCostTest {
    private static final int FEW = 40;
    private static final int MANY = Integer.getInteger("carrel.crowd", 2000);
    /// The number of stops in one batch. The kernel counts in ticks of 10 ms, which is too coarse for one stop.
    private static final int STOPS = Integer.getInteger("carrel.stops", 8);

    /// A multiple of the node's sample interval gives each window the same number of samples.
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(Integer.getInteger("carrel.idle-seconds", 10));

    private static final int BATCHES = 3;
    private static final int IDLE_SESSIONS = 10;
    private static final double MAX_STOP_RATIO = 1.3;

    /// The node logs that a session is ready before it restores the session's priority.
    private static final Duration SETTLING_TIME = Duration.ofMillis(250);

    /// Forks processes that live until standard input is closed.
    private static final String CROWD = """
            for (2 .. $ARGV[0]) { defined(my $pid = fork) or die "fork: $!"; $pid or <STDIN>, exit }
            syswrite STDOUT, "ready\\n";
            1 while wait > 0;
            """;

    private int sessionCount;

    private record Cost(double startMillis, double stopMillis) {}

    @Test
    void a_stop_costs_the_same_beside_few_and_beside_many_processes() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("apps:\n  tiny: " + StubApp.settings(""))) {
            String adas = RunningCarrel.USERS.lines().findFirst().orElseThrow().substring("ada".length());
            Files.write(
                    carrel.state().resolve("users"),
                    IntStream.range(0, IDLE_SESSIONS)
                            .mapToObj(i -> "u" + i + adas)
                            .toList(),
                    StandardOpenOption.APPEND);
            carrel.startAgain();
            for (int i = 0; i < 3 * STOPS; i++) stop(carrel, start(carrel, "ada"));

            List<Cost> few = new ArrayList<>();
            List<Cost> many = new ArrayList<>();
            // The order alternates, so that the JIT compiler's progress does not favor one size in every pair.
            for (int i = 0; i < BATCHES; i++) {
                if (i % 2 == 0) many.add(batchBeside(carrel, MANY));
                few.add(batchBeside(carrel, FEW));
                if (i % 2 != 0) many.add(batchBeside(carrel, MANY));
            }
            for (int i = 0; i < IDLE_SESSIONS; i++) start(carrel, "u" + i);
            // The first window pays for the starts before it.
            idleMillisBeside(carrel, FEW);
            double idleMany = idleMillisBeside(carrel, MANY) / 2;
            double idleFew = (idleMillisBeside(carrel, FEW) + idleMillisBeside(carrel, FEW)) / 2;
            idleMany += idleMillisBeside(carrel, MANY) / 2;

            double stopFew = median(few.stream().map(Cost::stopMillis));
            double stopMany = median(many.stream().map(Cost::stopMillis));
            System.out.println("batches beside " + FEW + ": " + few + "; beside " + MANY + ": " + many);
            System.out.println("| CPU, ms | beside " + FEW + " | beside " + MANY + " | ratio |");
            print(
                    "a start",
                    median(few.stream().map(Cost::startMillis)),
                    median(many.stream().map(Cost::startMillis)));
            print("a stop", stopFew, stopMany);
            print("an idle session-minute", idleFew, idleMany);
            if (Timings.ARE_CHECKED) assertThat(stopMany / stopFew).isLessThanOrEqualTo(MAX_STOP_RATIO);
        }
    }

    /// Returns the mean cost of one session in a batch.
    private Cost batchBeside(RunningCarrel carrel, int processes) throws Exception {
        Process crowd = startCrowd(processes);
        try {
            double startMillis = 0;
            double stopMillis = 0;
            double before = cpuMillis(carrel);
            for (int i = 0; i < STOPS; i++) {
                String id = start(carrel, "ada");
                Thread.sleep(SETTLING_TIME);
                double started = cpuMillis(carrel);
                startMillis += started - before;
                stop(carrel, id);
                before = cpuMillis(carrel);
                stopMillis += before - started;
            }
            return new Cost(startMillis / STOPS, stopMillis / STOPS);
        } finally {
            stopCrowd(crowd);
        }
    }

    private static double idleMillisBeside(RunningCarrel carrel, int processes) throws Exception {
        Process crowd = startCrowd(processes);
        try {
            Thread.sleep(SETTLING_TIME);
            double before = cpuMillis(carrel);
            Thread.sleep(IDLE_WINDOW);
            return (cpuMillis(carrel) - before) * 60 / IDLE_WINDOW.toSeconds() / IDLE_SESSIONS;
        } finally {
            stopCrowd(crowd);
        }
    }

    private String start(RunningCarrel carrel, String user) throws Exception {
        sessionCount++;
        var response = carrel.requestSession(user, "{\"app\":\"tiny\",\"name\":\"s" + sessionCount + "\"}");
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
        String id = carrel.json(response.body()).get("id").asText();
        awaitLog(carrel, "session ready session=" + id);
        return id;
    }

    private static void stop(RunningCarrel carrel, String id) throws Exception {
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
        awaitLog(carrel, "session ended session=" + id);
    }

    /// Polling the API instead would add to the node's CPU time.
    private static void awaitLog(RunningCarrel carrel, String text) throws Exception {
        Await.until(text, () -> carrel.outputText().contains(text));
    }

    private static double cpuMillis(RunningCarrel carrel) {
        ProcessHandle node = ProcessHandle.of(carrel.pid()).orElseThrow();
        long ticks = Stream.concat(Stream.of(node), node.descendants())
                .flatMap(process -> Proc.stat(process.pid()).stream())
                .mapToLong(ProcStat::cpuTicks)
                .sum();
        return ticks * (Proc.NANOS_PER_TICK / 1e6);
    }

    private static Process startCrowd(int processes) throws IOException {
        Process crowd = new ProcessBuilder("perl", "-e", CROWD, Integer.toString(processes))
                .redirectErrorStream(true)
                .start();
        assertThat(crowd.inputReader().readLine()).isEqualTo("ready");
        return crowd;
    }

    private static void stopCrowd(Process crowd) throws Exception {
        crowd.getOutputStream().close();
        Await.until("the other processes have exited", () -> !crowd.isAlive());
    }

    private static double median(Stream<Double> values) {
        List<Double> sorted = values.sorted().toList();
        return sorted.get(sorted.size() / 2);
    }

    private static void print(String work, double few, double many) {
        System.out.printf(Locale.ROOT, "| %s | %.0f | %.0f | %.2f |%n", work, few, many, many / few);
    }
}
