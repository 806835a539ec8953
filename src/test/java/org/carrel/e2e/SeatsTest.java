package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests three users who share one R process, each under their own name. The test covers a crash of Carrel, the stop of
/// one session and the exit of R.
@Needs(Thing.R)
@Tag("real")
class SeatsTest {
    private static final List<String> USERS = List.of("ada", "ben", "admin");
    private static final Pattern PAGE = Pattern.compile("pid:(\\d+); for:(\\w*);");

    @Test
    void users_share_an_r_process_and_none_can_stop_it_for_the_others() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up("")) {
            TestApp.install(carrel, "apps/shared");
            Map<String, String> seats = startSeats(carrel);
            long r = sharedPid(carrel, seats);

            carrel.kill9();
            carrel.startAgain();
            assertThat(sharedPid(carrel, seats)).as("after a restart").isEqualTo(r);
            assertThat(page(carrel, "ben", seats.get("ada")))
                    .as("another's seat")
                    .isEmpty();

            carrel.send("ben", "DELETE", "/api/v1/sessions/" + seats.get("ben"), "");
            carrel.awaitState("ben", seats.remove("ben"), "ended");
            assertThat(sharedPid(carrel, seats)).as("one has gone").isEqualTo(r);

            ProcessHandle.of(r).orElseThrow().destroyForcibly();
            for (var seat : seats.entrySet()) {
                JsonNode ended = carrel.awaitState(seat.getKey(), seat.getValue(), "ended");
                assertThat(ended.toString()).contains("137").doesNotContain("Listening on");
            }

            String last = carrel.start("ada", "shared", "default").get("id").asText();
            ProcessHandle next =
                    ProcessHandle.of(sharedPid(carrel, Map.of("ada", last))).orElseThrow();
            assertThat(next.pid()).isNotEqualTo(r);
            carrel.send("ada", "DELETE", "/api/v1/sessions/" + last, "");
            RunningCarrel.await("the R that nobody uses to end", () -> !next.isAlive());
        }
    }

    /// Starts the sessions of all users concurrently, before the app has any process.
    private static Map<String, String> startSeats(RunningCarrel carrel) throws Exception {
        RunningCarrel.await("the app", () -> {
            try {
                return carrel.get("ada", "/api/v1/apps").toString().contains("\"shared\"");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        List<Future<String>> coming = new ArrayList<>();
        Map<String, String> seats = new LinkedHashMap<>();
        try (ExecutorService users = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String user : USERS)
                coming.add(users.submit(
                        () -> carrel.start(user, "shared", "default").get("id").asText()));
            for (int i = 0; i < USERS.size(); i++)
                seats.put(USERS.get(i), coming.get(i).get());
        }
        return seats;
    }

    /// Asserts that all users share one R process under their own names, and returns its PID.
    private static long sharedPid(RunningCarrel carrel, Map<String, String> seats) throws Exception {
        List<String> pids = new ArrayList<>();
        for (var seat : seats.entrySet()) {
            Matcher page = page(carrel, seat.getKey(), seat.getValue()).orElseThrow();
            assertThat(page.group(2)).isEqualTo(seat.getKey());
            pids.add(page.group(1));
        }
        assertThat(pids).containsOnly(pids.getFirst());
        return Long.parseLong(pids.getFirst());
    }

    private static Optional<Matcher> page(RunningCarrel carrel, String user, String session) throws Exception {
        return Optional.of(PAGE.matcher(carrel.raw(user, session, "GET", "/", "")))
                .filter(Matcher::find);
    }
}
