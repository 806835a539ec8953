package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.support.Await;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Starts and stops many sessions on a real engine, several at a time, while Carrel is killed at random moments.
/// `seed=NUMBER` repeats the random choices, but not the exact timing.
@LongScenario("engine-churn")
class EngineChurnTest {
    private static final int STARTS = Integer.getInteger("carrel.starts", 12);
    private static final int KILLS = Integer.getInteger("carrel.kills", 3);
    private static final long SEED = Long.getLong("carrel.seed", System.currentTimeMillis());
    /// The test Slurm runs eight jobs at a time, so some sessions wait in its queue.
    private static final int CLIENTS = Math.min(10, STARTS / 3);
    private static final int MAX_DELAY_MILLIS = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SESSIONS = "/api/v1/sessions";

    private enum Fault {
        NONE,
        STOP_DURING_START,
        KILL_DURING_START,
        KILL_DURING_STOP
    }

    /// One start and stop.
    /// @param delay the time from the request to the fault
    private record Round(String name, Fault fault, Duration delay) {}

    private final Set<String> served = ConcurrentHashMap.newKeySet();
    private final List<String> interruptedStarts = new CopyOnWriteArrayList<>();
    private final AtomicInteger kills = new AtomicInteger();
    private RunningCarrel carrel;

    @Test
    void kills_leave_nothing_on_the_engine_and_start_nothing_twice() throws Exception {
        System.out.println("seed=" + SEED);
        try (ScenarioEngine engine = ScenarioEngine.selected();
                RunningCarrel started = engine.startCarrel("tiny", engine.tinyApp())) {
            carrel = started;
            carrel.token("ada");
            long start = System.nanoTime();
            runAll(plan());

            engine.awaitNoResources();
            Await.until(
                    "the engine has recorded all sessions",
                    () -> engine.submittedSessions().containsAll(served));
            List<String> submitted = engine.submittedSessions();
            System.out.printf(
                    "%s: %d starts and %d kills in %d s; %d submitted, %d served a page, %d failed after a kill: %s%n",
                    engine.name(),
                    STARTS,
                    kills.get(),
                    Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                    submitted.size(),
                    served.size(),
                    interruptedStarts.size(),
                    interruptedStarts);
            assertThat(submitted).doesNotHaveDuplicates();
            assertThat(served).hasSizeGreaterThanOrEqualTo(STARTS / 2);
        }
    }

    private static List<Round> plan() {
        Random random = new Random(SEED);
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < STARTS; i++) {
            Fault fault = i % 10 == 0 ? Fault.STOP_DURING_START : Fault.NONE;
            if (i < KILLS) fault = i % 2 == 0 ? Fault.KILL_DURING_START : Fault.KILL_DURING_STOP;
            // Short delays are more likely, because Carrel calls the engine soon after the request.
            long millis = (long) (MAX_DELAY_MILLIS * Math.pow(random.nextDouble(), 3));
            rounds.add(new Round("round-" + i, fault, Duration.ofMillis(millis)));
        }
        Collections.shuffle(rounds, random);
        return rounds;
    }

    private void runAll(List<Round> rounds) throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> results = new ArrayList<>();
            for (Round round : rounds)
                results.add(clients.submit(() -> {
                    run(round);
                    return null;
                }));
            try {
                for (Future<?> result : results) result.get();
            } finally {
                results.forEach(result -> result.cancel(false));
            }
        }
    }

    private void run(Round round) throws Exception {
        int killsBefore = kills.get();
        Callable<JsonNode> start =
                () -> call("POST", SESSIONS, "{\"app\": \"tiny\", \"name\": \"" + round.name() + "\"}");
        JsonNode session = round.fault() == Fault.KILL_DURING_START ? killDuring(start, round.delay()) : start.call();
        String id = session.required("id").asText();

        if (round.fault() == Fault.STOP_DURING_START) Thread.sleep(round.delay());
        else use(id, killsBefore);

        Callable<JsonNode> stop = () -> call("DELETE", SESSIONS + "/" + id, "");
        if (round.fault() == Fault.KILL_DURING_STOP) killDuring(stop, round.delay());
        else stop.call();
        Await.until(id + " has ended", TIMEOUT, () -> stateOf(id).equals("ended"));
    }

    /// A kill may make a start fail, but a session that has become ready must serve its page.
    private void use(String id, int killsBefore) throws Exception {
        Await.until(
                id + " is ready or has ended",
                TIMEOUT,
                () -> Set.of("ready", "ended").contains(stateOf(id)));
        if (stateOf(id).equals("ended")) {
            JsonNode session = call("GET", SESSIONS + "/" + id, "");
            assertThat(kills).as("kills during the failed start of %s", session).hasValueGreaterThan(killsBefore);
            interruptedStarts.add(id + ": " + session.path("reason").asText("not recorded"));
            return;
        }
        Await.until(id + " serves its page", TIMEOUT, () -> {
            try {
                return carrel.raw("ada", id, "GET", "/", "").contains("tiny app");
            } catch (IOException killed) {
                return false;
            }
        });
        served.add(id);
    }

    private synchronized JsonNode killDuring(Callable<JsonNode> request, Duration delay) throws Exception {
        FutureTask<JsonNode> response = new FutureTask<>(request);
        Thread.startVirtualThread(response);
        Thread.sleep(delay);
        carrel.kill9();
        kills.incrementAndGet();
        carrel.startAgain();
        return response.get();
    }

    /// A session that Carrel no longer knows counts as ended.
    private String stateOf(String id) throws Exception {
        return call("GET", SESSIONS + "/" + id, "").path("state").asText("ended");
    }

    /// Repeats a request until Carrel responds, as a client does that has lost its connection.
    private JsonNode call(String method, String path, String body) throws Exception {
        AtomicReference<HttpResponse<String>> response = new AtomicReference<>();
        Await.until("a response to " + method + " " + path, TIMEOUT, () -> {
            try {
                response.set(carrel.send("ada", method, path, body));
                return true;
            } catch (IOException killed) {
                return false;
            }
        });
        assertThat(response.get().statusCode()).as(response.get().body()).isIn(200, 201, 202, 204, 404);
        return carrel.json(response.get().body());
    }
}
