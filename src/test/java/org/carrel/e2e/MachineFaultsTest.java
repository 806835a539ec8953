package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.ThreeMachines.NUMBERS;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The scenario `machine-faults`: the networks, processes, clocks and disks of three nodes fail. After each fault,
/// every session must still be the same process, respond through every gateway, and have its files. The test prints
/// the responses that users got during the fault. The parameter `seconds` limits the duration of each fault, and
/// `rounds` is the number of kills.
@LongScenario("machine-faults")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.FAKETIME, Thing.PERL, Thing.RSYNC})
class MachineFaultsTest {
    /// The node numbers for the sessions of the users `u0`, `u1` and so on.
    private static final List<Integer> MACHINES = List.of(1, 2, 3, 2, 2, 2, 2, 2, 2, 2, 2, 2);

    /// Shortens the faults that would last longer.
    private static final int MAX_FAULT_SECONDS = Integer.getInteger("carrel.seconds", Integer.MAX_VALUE);

    private final List<UserSession> userSessions = new ArrayList<>();
    private final Random random = new Random(Long.getLong("carrel.seed", 1));
    private ThreeMachines lab;
    private List<Integer> running;

    private record UserSession(String user, int machine, String id, long pid) {}

    @BeforeEach
    void open() throws Exception {
        lab = new ThreeMachines(MACHINES.size());
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    @Test
    void packets_are_lost_between_two_machines() throws Exception {
        startNodesAndSessions(NUMBERS);
        lab.lan.dropPackets(2, 3, 1);
        probeDuringFault("all from n2 to n3 lost", 75, NUMBERS);
        repairNetwork();
        lab.lan.dropPackets(2, 3, 1);
        lab.lan.dropPackets(3, 2, 1);
        probeDuringFault("n2 and n3 cut off from each other", 90, NUMBERS);
        repairNetwork();
        lab.lan.dropPackets(2, 3, 0.4);
        probeDuringFault("40 % from n2 to n3 lost", 75, NUMBERS);
        repairNetwork();
    }

    @Test
    void a_user_who_replaced_a_session_while_its_node_was_frozen_is_notified_of_both() throws Exception {
        startNodesAndSessions(NUMBERS);
        RunningCarrel first = lab.node(1);
        String old = first.startAt("n2", "ada", "stub", "default").get("id").asText();
        ThreeMachines.run("kill", "-STOP", lab.node(2).pid());
        probeDuringFault("n2 stands still", 180, List.of(1, 3));
        String replacement = first.send("ada", "POST", "/api/v1/sessions", "{\"app\":\"stub\",\"elsewhere\":true}")
                .body();
        ThreeMachines.run("kill", "-CONT", lab.node(2).pid());
        repairNetwork();
        assertThat(first.raw("ada", old, "GET", "/", "")).isEqualTo("ok");
        assertThat(first.command("sessions").output())
                .contains(old + ": this session is reachable again on server n2. Its replacement, session "
                        + first.json(replacement).get("id").asText());
    }

    @Test
    void a_clock_jumps() throws Exception {
        startNodesAndSessions(NUMBERS);
        RunningCarrel second = lab.node(2);
        Path clock = Files.writeString(second.state().resolve("clock"), "+0");
        second.environment.putAll(Map.of(
                "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                "FAKETIME_TIMESTAMP_FILE", clock.toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "CARREL_HOMES_REPLICAS_EVERY", "15s"));
        second.kill9();
        second.startAgain();
        repairNetwork();
        SignedInBrowser browser = SignedInBrowser.at(second.port, "ada");
        for (int hours : List.of(3, 0, -48, 0)) {
            Files.writeString(clock, "%+dh".formatted(hours));
            Await.until("libfaketime sets the clock", () -> hoursAhead(second) == hours);
            probeDuringFault("the clock of n2 is off by " + hours + " h", 30, NUMBERS);
            assertThat(browser.me(second.port).statusLine()).contains(" 200 ");
            JsonNode copy = replicasOf("u1");
            Await.until(
                    "files are copied still",
                    Duration.ofMinutes(1),
                    () -> !replicasOf("u1").equals(copy));
            assertNothingIsLost();
        }
    }

    @Test
    void records_are_damaged() throws Exception {
        startNodesAndSessions(List.of(2));
        RunningCarrel second = lab.node(2);
        for (int round = 0; round < Integer.getInteger("carrel.rounds", 27); round++) {
            second.kill9();
            for (UserSession userSession : userSessions)
                if (userSession.machine == 2) damage(userSession, random.nextBoolean() ? "record" : "record.bak");
            second.startAgain();
            assertNothingIsLost();
        }
        second.kill9();
        UserSession orphan = userSessions.removeLast();
        for (String copy : List.of("record", "record.bak")) damage(orphan, copy);
        second.startAgain();
        assertThat(second.get("admin", "/api/v1/troubles").toString()).contains(orphan.id, "pid " + orphan.pid);
        userSessions.add(startSession(orphan.user, 2));
        assertNothingIsLost();
    }

    @Test
    void carrel_and_its_starter_are_killed_while_sessions_start_and_stop() throws Exception {
        startNodesAndSessions(List.of(2));
        RunningCarrel second = lab.node(2);
        for (int round = 0; round < Integer.getInteger("carrel.rounds", 60); round++) {
            for (JsonNode session : lab.sessions(2))
                if (session.get("app").asText().equals("stub"))
                    second.send(
                            "admin",
                            "DELETE",
                            "/api/v1/sessions/" + session.get("id").asText(),
                            "");
            String start = "{\"app\":\"stub\",\"name\":\"r" + round + "\"}";
            for (String user : List.of("ada", "ben", "admin"))
                assertThat(second.send(user, "POST", "/api/v1/sessions", start).statusCode())
                        .isEqualTo(201);
            killSecondWithin(200);
            if (round % 4 == 0) {
                second.spawn();
                killSecondWithin(2000);
            }
            second.startAgain();
            assertNothingIsLost();
            Await.until(
                    "each process is one session's",
                    () -> lab.sessions(2).stream()
                            .map(session -> session.path("pid").asLong())
                            .sorted()
                            .toList()
                            .equals(onSecond("perl").stream()
                                    .flatMap(app -> app.parent().stream())
                                    .map(ProcessHandle::pid)
                                    .sorted()
                                    .toList()));
        }
    }

    private void killSecondWithin(int millis) throws Exception {
        TimeUnit.MILLISECONDS.sleep(random.nextInt(millis)); // This sleep only randomizes the time of the kill.
        Await.until("Carrel is gone", () -> {
            onSecond("java").forEach(ProcessHandle::destroyForcibly);
            return onSecond("java").isEmpty();
        });
    }

    private List<ProcessHandle> onSecond(String program) throws Exception {
        return lab.lan.processes(2).stream()
                .filter(it -> it.info().command().orElse("").endsWith("/" + program))
                .toList();
    }

    /// Starts the nodes and the users' sessions.
    /// @param numbers either all node numbers, or a single one for a standalone node, which starts faster
    private void startNodesAndSessions(List<Integer> numbers) throws Exception {
        running = numbers;
        if (numbers.equals(NUMBERS)) lab.start();
        else lab.startAlone(numbers.getFirst());
        for (int machine : MACHINES) {
            if (!numbers.contains(machine)) continue;
            String user = lab.users.get(userSessions.size());
            userSessions.add(startSession(user, machine));
            Files.writeString(lab.home(machine, user).resolve("thesis"), user);
        }
        assertNothingIsLost();
    }

    private UserSession startSession(String user, int machine) throws Exception {
        JsonNode session = lab.node(machine).startAt("n" + machine, user, "desk", "default");
        return new UserSession(
                user, machine, session.get("id").asText(), session.get("pid").asLong());
    }

    /// Repeatedly requests one session of each node through each of the gateways. Asserts that a node's own
    /// sessions always respond, that no session is reported as gone, and that new sessions can start.
    private void probeDuringFault(String fault, int seconds, List<Integer> gateways) throws Exception {
        Map<String, Integer> answers = new TreeMap<>();
        long changes = changesOfState();
        Instant end = Instant.now().plusSeconds(Math.min(seconds, MAX_FAULT_SECONDS));
        while (Instant.now().isBefore(end)) {
            for (int gateway : gateways)
                for (UserSession userSession : userSessions.subList(0, NUMBERS.size())) {
                    int status = ask(gateway, userSession);
                    assertThat(status)
                            .as("%s: %s by n%d", fault, userSession, gateway)
                            .isIn(gateway == userSession.machine ? List.of(200) : List.of(200, 502, 503));
                    answers.merge(
                            status == 200 ? "200" : status + " by n" + gateway + " for n" + userSession.machine,
                            1,
                            Integer::sum);
                }
            TimeUnit.SECONDS.sleep(1);
        }
        List<Long> startMillis = new ArrayList<>();
        for (int gateway : gateways) {
            Instant asked = Instant.now();
            lab.node(gateway).start("ben", "stub", "s" + asked.toEpochMilli());
            startMillis.add(Duration.between(asked, Instant.now()).toMillis());
        }
        System.out.printf(
                "%s: answers=%s changes_of_state=%d starts_ms=%s%n",
                fault, answers, changesOfState() - changes, startMillis);
    }

    private void repairNetwork() throws Exception {
        Instant repairedAt = Instant.now();
        for (int number : NUMBERS) lab.lan.reconnect(number);
        lab.awaitUp();
        assertNothingIsLost();
        System.out.println(
                "whole after " + Duration.between(repairedAt, Instant.now()).toMillis() + " ms");
    }

    private void assertNothingIsLost() throws Exception {
        for (UserSession userSession : userSessions) {
            for (int gateway : running)
                Await.until(userSession + " by n" + gateway, () -> ask(gateway, userSession) == 200);
            assertThat(lab.sessions(userSession.machine))
                    .filteredOn(session -> session.get("owner").asText().equals(userSession.user))
                    .map(session -> session.path("pid").asLong())
                    .containsExactly(userSession.pid);
            assertThat(lab.home(userSession.machine, userSession.user).resolve("thesis"))
                    .hasContent(userSession.user);
        }
    }

    private int ask(int gateway, UserSession userSession) throws Exception {
        return lab.requestStatus(gateway, userSession.user, userSession.id);
    }

    private long changesOfState() {
        return NUMBERS.stream()
                .flatMap(number -> lab.node(number).outputText().lines())
                .filter(line -> line.contains("node state"))
                .count();
    }

    private JsonNode replicasOf(String user) throws Exception {
        return lab.node(1).get(user, "/api/v1/homes/" + user).path("replicas");
    }

    private static long hoursAhead(RunningCarrel node) throws Exception {
        String date = node.send("ada", "GET", "/api/v1/me", "")
                .headers()
                .firstValue("Date")
                .orElseThrow();
        Instant there = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
        return Math.round(Duration.between(Instant.now(), there).toMinutes() / 60.0);
    }

    /// Corrupts a session record at random by flipping a bit, truncating it, zeroing part or all of it, emptying it
    /// or appending bytes.
    private void damage(UserSession userSession, String copy) throws Exception {
        Path file = lab.node(userSession.machine).state().resolve("n/agent/journal", userSession.id, copy);
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(bytes.length);
        switch (random.nextInt(6)) {
            case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            case 1 -> bytes = Arrays.copyOf(bytes, at);
            case 2 -> Arrays.fill(bytes, at, bytes.length, (byte) 0);
            case 3 -> bytes = new byte[bytes.length];
            case 4 -> bytes = new byte[0];
            default -> bytes = Arrays.copyOf(bytes, bytes.length + 1 + at);
        }
        Files.write(file, bytes);
    }
}
