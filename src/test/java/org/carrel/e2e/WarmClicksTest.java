package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests opening a Shiny app that has warm sessions. Each user must get a session that existed before the click, and
/// the warm sessions must be replenished.
///
/// `-Dcarrel.clicks=50` spreads 50 clicks over a minute and prints the waiting times for warm, already running and cold
/// sessions. `-Dcarrel.start=fork` uses forked sessions, and `-Dcarrel.start=container` uses real containers.
@Needs(Thing.R)
@Tag("real")
class WarmClicksTest {
    private static final int CLICKS = Integer.getInteger("carrel.clicks", 2);
    private static final boolean MEASURES = CLICKS > 2;
    private static final String START = System.getProperty("carrel.start", "ordinary");
    private static final int WARM = MEASURES ? 8 : 2;
    private static final String SETTINGS = """
            node: {capacity: {sessions: 200, memory: 16G, cpu: 16}%s}
            limits: {visitors-per-address: 200}
            """;
    private static final Pattern PAGE = Pattern.compile("process:([\\w.-]+);began:(\\d+);");
    /// The ticks per second of the kernel clock that records process start times.
    private static final double TICKS = 100;

    /// The result of one click.
    /// @param process identifies the session's R process
    /// @param before whether the process was running before the click
    private record Click(String process, boolean before, long millis, long runningMillis) {}

    @Test
    void a_click_claims_a_warm_session_which_is_then_replaced() throws Exception {
        Optional<EngineWithR> engine = START.equals("container") ? Optional.of(EngineWithR.open()) : Optional.empty();
        try (EngineWithR _ = engine.orElse(null);
                RunningCarrel carrel = RunningCarrel.up(
                        SETTINGS.formatted(engine.map(it -> ", docker: {socket: " + it.socket() + ", images: [\"*\"]}")
                                .orElse("")),
                        "--end-sessions")) {
            String start =
                    engine.map(it -> "container: " + it.containerSettings()).orElse("start: " + START) + "\n";
            TestApp.install(
                    carrel,
                    "apps/clicked",
                    "clicked",
                    settings -> settings.replace("min-free: 2", "min-free: " + WARM) + start);
            awaitWarm(carrel);
            List<Click> clicks = new ArrayList<>();
            try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<Click>> under = new ArrayList<>();
                for (int i = 0; i < CLICKS; i++) {
                    under.add(users.submit(() -> click(carrel, "/app/clicked")));
                    if (MEASURES) TimeUnit.MILLISECONDS.sleep(60_000 / CLICKS);
                }
                for (Future<Click> one : under) clicks.add(one.get());
            }
            Set<String> processes = new HashSet<>();
            for (Click one : clicks) processes.add(one.process());
            assertThat(processes).as("each has an own session").hasSize(CLICKS);
            if (MEASURES) {
                print(clicks, cold(carrel, start));
                assertThat(percentile95(clicks.stream().map(Click::millis).toList()))
                        .as("95 % of all clicks")
                        .isLessThanOrEqualTo(percentile95(clicks.stream()
                                        .map(Click::runningMillis)
                                        .toList())
                                + 250);
            } else assertThat(clicks).allSatisfy(one -> assertThat(one.before()).isTrue());
            awaitWarm(carrel);
        }
    }

    private static Click click(RunningCarrel carrel, String app) throws Exception {
        AnonymousBrowser user = new AnonymousBrowser(carrel.port, app);
        double clicked =
                Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0]);
        long startNanos = System.nanoTime();
        Matcher page = PAGE.matcher(user.awaitApp());
        long took = System.nanoTime() - startNanos;
        assertThat(page.find()).as(user.toString()).isTrue();
        AnonymousBrowser again = user.at(app);
        startNanos = System.nanoTime();
        assertThat(again.load()).contains(page.group());
        long running = System.nanoTime() - startNanos;
        boolean before = Long.parseLong(page.group(2)) / TICKS < clicked;
        return new Click(page.group(1), before, took / 1_000_000, running / 1_000_000);
    }

    private static void awaitWarm(RunningCarrel carrel) throws Exception {
        RunningCarrel.await("warm sessions", () -> {
            try {
                int ready = 0;
                for (JsonNode one : carrel.get("admin", "/api/v1/sessions?all=true&state=ready")
                        .path("items")) if (one.path("owner").asText().equals("_warm.clicked")) ready++;
                return ready == WARM;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /// Measures the same app without warm sessions.
    private static List<Long> cold(RunningCarrel carrel, String start) throws Exception {
        TestApp.install(carrel, "apps/clicked", "cold", settings -> settings.replaceAll("warm: .*\n", "") + start);
        List<Long> cold = new ArrayList<>();
        for (int i = 0; i < 15; i++) cold.add(click(carrel, "/app/cold").millis());
        return cold;
    }

    private static void print(List<Click> clicks, List<Long> cold) {
        long warm = clicks.stream().filter(Click::before).count();
        System.out.printf("%d of %d clicks found a warm session%n", warm, CLICKS);
        System.out.println("| from the click to the page | median | 95 % | most |\n|---|---|---|---|");
        row("warm", clicks.stream().filter(Click::before).map(Click::millis).toList());
        row("running already", clicks.stream().map(Click::runningMillis).toList());
        row("started when asked", cold);
    }

    private static long percentile95(List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        return sorted.get((int) Math.ceil(sorted.size() * 0.95) - 1);
    }

    private static void row(String name, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        System.out.printf(
                "| %s | %d ms | %d ms | %d ms |%n",
                name, sorted.get(sorted.size() / 2), percentile95(millis), sorted.getLast());
    }
}
