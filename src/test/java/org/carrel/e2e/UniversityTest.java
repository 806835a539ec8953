package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.carrel.api.BatchRequest;
import org.carrel.api.BatchRow;
import org.carrel.base.json.Json;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The scenario `university`: three nodes have many users, homes and sessions, and then a class arrives. Every
/// session has its own user. The homes are empty, so the figures do not include the copying of files.
@LongScenario("university")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.PERL, Thing.RSYNC})
class UniversityTest {
    private static final int USERS = Integer.getInteger("carrel.users", 10_000);
    private static final int HOMES = Integer.getInteger("carrel.homes", 2_000);
    private static final int SESSIONS = Integer.getInteger("carrel.sessions", 1_000);
    private static final int STUDENTS = Integer.getInteger("carrel.students", 300);
    private static final int STOPS = Integer.getInteger("carrel.stops", 500);

    private static final int PARALLEL_REQUESTS = 6;
    private static final int PROGRESS_EVERY = 100;
    private static final Duration POLL_PAUSE = Duration.ofSeconds(2);
    private static final String EVENT_DATA = "data: ";
    private static final Pattern TICKET = Pattern.compile("\"ticket\":\"[^\"]+\"");

    private ThreeMachines machines;

    private interface Step {
        void take(int number) throws Exception;
    }

    @Test
    @Timeout(3000)
    void a_class_signs_in_and_starts_beside_many_sessions_without_a_refusal() throws Exception {
        assertThat(STUDENTS + SESSIONS).as("the users with a session").isLessThanOrEqualTo(USERS);
        assertThat(STOPS).as("the sessions to stop").isLessThanOrEqualTo(STUDENTS + SESSIONS);
        try (ThreeMachines prepared = new ThreeMachines(0)) {
            machines = prepared;
            machines.setCapacity(SESSIONS + STUDENTS);
            new SeededState(USERS, HOMES, STUDENTS).writeTo(machines);
            System.out.println("| step | seconds | CPU s of the nodes | CPU s of the machine | MB of the nodes |");
            Usage start = new Usage(System.nanoTime(), 0, machineCpuSeconds());
            List<String> program = InstalledRelease.current();
            for (int number : ThreeMachines.NUMBERS) {
                machines.node(number).program = program;
                machines.node(number).startAgain(InstalledRelease.FIRST_START_TIMEOUT);
            }
            machines.awaitUp();
            start = report(
                    "create the cache, and start 3 nodes with " + USERS + " users and " + HOMES + " homes", start);

            inParallel("sessions requested", SESSIONS, PARALLEL_REQUESTS, this::startStandIn);
            awaitReady(SESSIONS);
            start = report("start " + SESSIONS + " sessions", start);

            inParallel("students signed in and started", STUDENTS, STUDENTS, this::attendClass);
            List<String> ids = awaitReady(SESSIONS + STUDENTS);
            start = report(STUDENTS + " students sign in and start", start);

            stop(ids.subList(0, STOPS));
            List<String> remaining = awaitReady(ids.size() - STOPS);
            report("stop " + STOPS + " sessions", start);

            // A node that shuts down has too little time to stop hundreds of sessions.
            stop(remaining);
            awaitReady(0);
        }
    }

    /// Spreads requests over the gateways, as a load balancer would. This is often not the user's home node.
    private RunningCarrel gateway(int request) {
        return machines.node(request / 2 % ThreeMachines.NUMBERS.size() + 1);
    }

    private void startStandIn(int number) throws Exception {
        StartBurstTest.requestSession(gateway(number), SeededState.name(STUDENTS + number), "stub", "default");
    }

    /// Signs in once, and starts the app that needs a home. Waiting in the queue for starts is not a refusal.
    private void attendClass(int student) throws IOException {
        int port = gateway(student).port;
        SignedInBrowser browser = SignedInBrowser.at(port, SeededState.name(student));
        String ticket = "";
        while (true) {
            RawHttp answer = browser.post(port, "/api/v1/sessions", "{\"app\":\"desk\",\"queue\":true" + ticket + "}");
            if (answer.statusLine().startsWith("HTTP/1.1 2")) return;
            Matcher found = TICKET.matcher(answer.body());
            assertThat(found.find()).as(answer.statusLine() + answer.body()).isTrue();
            ticket = "," + found.group();
        }
    }

    /// Stops the sessions with one request (ADR 156).
    private void stop(List<String> ids) throws Exception {
        BatchRequest batch = new BatchRequest("DELETE", "/api/v1/sessions/{}", ids, null, null);
        HttpResponse<String> answer = machines.node(1).send("admin", "POST", "/api/v1/batch", Json.text(batch));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        List<Integer> stopped = new ArrayList<>();
        for (String line : answer.body().lines().toList()) {
            if (!line.startsWith(EVENT_DATA)) continue;
            byte[] data = line.substring(EVENT_DATA.length()).getBytes(StandardCharsets.UTF_8);
            BatchRow row = Json.readResponse(data, BatchRow.class);
            assertThat(row.status()).as(row.body()).isEqualTo(200);
            stopped.add(row.index());
        }
        assertThat(stopped).as("the rows with a result").hasSameSizeAs(ids).doesNotHaveDuplicates();
    }

    /// Waits until exactly this many sessions have not ended, and all of them are ready.
    /// @return their IDs
    private List<String> awaitReady(int count) throws Exception {
        ThreeMachines.awaitLong(count + " sessions are ready", () -> {
            // Listing all sessions is expensive, and would otherwise distort the figures.
            Thread.sleep(POLL_PAUSE);
            List<JsonNode> live = machines.sessions(1);
            long ready = live.stream()
                    .filter(session -> session.get("state").asText().equals("ready"))
                    .count();
            System.out.println(ready + " of " + live.size() + " live sessions are ready; expecting " + count);
            return ready == count && live.size() == count;
        });
        return machines.sessions(1).stream()
                .map(session -> session.get("id").asText())
                .toList();
    }

    private static void inParallel(String what, int count, int threadCount, Step step) throws Exception {
        AtomicInteger done = new AtomicInteger();
        List<Callable<Void>> steps = IntStream.range(0, count)
                .<Callable<Void>>mapToObj(number -> () -> {
                    step.take(number);
                    int finished = done.incrementAndGet();
                    if (finished % PROGRESS_EVERY == 0) System.out.println(finished + " of " + count + " " + what);
                    return null;
                })
                .toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(threadCount)) {
            for (Future<Void> result : threads.invokeAll(steps)) result.get();
        }
    }

    /// @param nodeCpuSeconds the CPU time of the three main processes
    /// @param machineCpuSeconds the CPU time of all processes, including starters, sessions and this test
    private record Usage(long nanos, double nodeCpuSeconds, double machineCpuSeconds) {}

    /// Prints the cost of a step.
    /// @return the start of the next step
    private Usage report(String step, Usage start) throws IOException {
        double cpuSeconds = 0;
        long kilobytes = 0;
        for (int number : ThreeMachines.NUMBERS) {
            long pid = machines.node(number).pid();
            ProcessHandle.Info process = ProcessHandle.of(pid).orElseThrow().info();
            cpuSeconds += process.totalCpuDuration().orElseThrow().toMillis() / 1e3;
            kilobytes += Long.parseLong(fieldsOf("/proc/" + pid + "/status", "VmRSS:")[1]);
        }
        Usage end = new Usage(System.nanoTime(), cpuSeconds, machineCpuSeconds());
        System.out.printf(
                Locale.ROOT,
                "| %s | %.0f | %.0f | %.0f | %,d |%n",
                step,
                (end.nanos() - start.nanos()) / 1e9,
                end.nodeCpuSeconds() - start.nodeCpuSeconds(),
                end.machineCpuSeconds() - start.machineCpuSeconds(),
                kilobytes / 1024);
        return end;
    }

    /// Adds the user, nice and system times, which are in hundredths of a second (proc(5)).
    private static double machineCpuSeconds() throws IOException {
        String[] fields = fieldsOf("/proc/stat", "cpu ");
        return (Long.parseLong(fields[1]) + Long.parseLong(fields[2]) + Long.parseLong(fields[3])) / 100.0;
    }

    private static String[] fieldsOf(String file, String linePrefix) throws IOException {
        return Files.readAllLines(Path.of(file)).stream()
                .filter(line -> line.startsWith(linePrefix))
                .findFirst()
                .orElseThrow()
                .split("\\s+", -1);
    }
}
