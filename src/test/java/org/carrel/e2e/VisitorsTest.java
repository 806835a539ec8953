package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;

/// Tests many concurrent anonymous visitors. Each must get a separate session and see accurate progress, and never a
/// missing page or another visitor's page. No processes or files may remain afterwards.
///
/// Use `-Dcarrel.visitors=60` for more visitors, which also prints Carrel's CPU usage while they are connected.
@Needs(Thing.PERL)
class VisitorsTest {
    private static final int VISITORS = Integer.getInteger("carrel.visitors", 10);
    private static final Pattern APP_TEXT = Pattern.compile("desk (\\d+) of ([^<]+)<");

    @Test
    void concurrent_visitors_each_get_a_session_that_is_cleaned_up_afterwards() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("""
                node: {capacity: {sessions: 100, memory: 8G, cpu: 16}}
                limits: {visitors-per-address: 100}
                """)) {
            // Without this gate, a session could be ready before its visitor has seen any progress.
            Path gate = carrel.state().resolve("gate");
            VisitorTestApp.install(carrel, "idle: 1h, env: {GATE: " + gate + "}");
            carrel.startAgain();
            ProcessHandle program = ProcessHandle.of(carrel.pid()).orElseThrow();
            Duration before = program.info().totalCpuDuration().orElseThrow();
            long startNanos = System.nanoTime();
            List<AnonymousBrowser> visitors = new ArrayList<>();
            List<String> pages = new ArrayList<>();
            try (ExecutorService at = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<String>> arriving = new ArrayList<>();
                for (int i = 0; i < VISITORS; i++) {
                    AnonymousBrowser visitor = new AnonymousBrowser(carrel.port, "/app/desk");
                    visitors.add(visitor);
                    arriving.add(at.submit(visitor::awaitApp));
                }
                RunningCarrel.await(
                        "each is told how far it is",
                        () -> visitors.stream().noneMatch(it -> it.statusMessages.isEmpty()));
                Files.createFile(gate);
                for (Future<String> page : arriving) pages.add(page.get());
            }
            double arrived = (System.nanoTime() - startNanos) / 1e9;
            Duration cpu = program.info().totalCpuDuration().orElseThrow();
            System.out.printf(
                    "%d visitors had their desks after %.1f s; the program took %d ms of CPU%n",
                    VISITORS, arrived, cpu.minus(before).toMillis());
            if (VISITORS > 30) {
                TimeUnit.SECONDS.sleep(20);
                Duration later = program.info().totalCpuDuration().orElseThrow();
                System.out.printf(
                        "while all are there it takes %.1f %% of a core%n",
                        later.minus(cpu).toMillis() / 200.0);
            }

            Set<String> pids = new HashSet<>();
            List<Path> homes = new ArrayList<>();
            for (String page : pages) {
                Matcher matcher = APP_TEXT.matcher(page);
                assertThat(matcher.find()).as(page).isTrue();
                pids.add(matcher.group(1));
                homes.add(Path.of(matcher.group(2)));
            }
            assertThat(pids).as("each has an own process").hasSize(VISITORS);
            assertThat(new HashSet<>(homes)).hasSize(VISITORS);
            for (AnonymousBrowser visitor : visitors) {
                assertThat(visitor.statuses).as(visitor.toString()).isSubsetOf(200, 302, 303);
                assertThat(visitor.statusMessages).as(visitor.toString()).isNotEmpty();
            }
            assertThat(visitors.getFirst().load())
                    .as("loaded again it is the same")
                    .isEqualTo(pages.getFirst());
            assertThat(live(carrel)).as("all of them at once").isEqualTo(VISITORS);
            reachesNothingElse(visitors.getFirst());

            VisitorTestApp.writeSettings(carrel, "idle: 1s");
            RunningCarrel.await("all have left", () -> live(carrel) == 0);
            RunningCarrel.await(
                    "nothing is kept", () -> homes.stream().noneMatch(it -> Files.exists(it.resolve("kept"))));
            for (String pid : pids)
                assertThat(ProcessHandle.of(Long.parseLong(pid)).filter(ProcessHandle::isAlive))
                        .isEmpty();
        }
    }

    private static void reachesNothingElse(AnonymousBrowser visitor) throws Exception {
        visitor.toPortal();
        for (String path : List.of("/api/v1/me", "/api/v1/sessions", "/api/v1/apps", "/api/v1/nodes"))
            assertThat(visitor.get(path, "Accept: application/json").statusLine())
                    .as(path)
                    .contains(" 401 ");
    }

    private static long live(RunningCarrel carrel) {
        try {
            JsonNode all = carrel.get("admin", "/api/v1/sessions?all=true").path("items");
            return all.findValuesAsText("state").stream()
                    .filter(state -> !state.equals("ended"))
                    .count();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
