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
    /// of `u0`, `u1` and so on
    private static final List<Integer> MACHINES = List.of(1, 2, 3, 2, 2, 2, 2, 2, 2, 2, 2, 2);

    /// Shortens the faults that would last longer.
    private static final int MAX_FAULT_SECONDS = Integer.getInteger("carrel.seconds", Integer.MAX_VALUE);

    private final List<Desk> desks = new ArrayList<>();
    private final Random random = new Random(Long.getLong("carrel.seed", 1));
    private ThreeMachines lab;
    private List<Integer> running;

    private record Desk(String user, int machine, String id, long pid) {}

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
        workOn(NUMBERS);
        lab.lan.lose(2, 3, 1);
        endure("all from n2 to n3 lost", 75, NUMBERS);
        mend();
        lab.lan.lose(2, 3, 1);
        lab.lan.lose(3, 2, 1);
        endure("n2 and n3 cut off from each other", 90, NUMBERS);
        mend();
        lab.lan.lose(2, 3, 0.4);
        endure("40 % from n2 to n3 lost", 75, NUMBERS);
        mend();
    }

    @Test
    void a_program_stands_still_and_who_began_anew_meanwhile_is_told_of_both_sessions() throws Exception {
        workOn(NUMBERS);
        RunningCarrel first = lab.node(1);
        String old = first.startAt("n2", "ada", "stub", "default").get("id").asText();
        ThreeMachines.run("kill", "-STOP", lab.node(2).pid());
        endure("n2 stands still", 180, List.of(1, 3));
        String anew = first.send("ada", "POST", "/api/v1/sessions", "{\"app\":\"stub\",\"elsewhere\":true}")
                .body();
        ThreeMachines.run("kill", "-CONT", lab.node(2).pid());
        mend();
        assertThat(first.raw("ada", old, "GET", "/", "")).isEqualTo("ok");
        assertThat(first.command("sessions").said())
                .contains(old + ": this session is reachable again on server n2. Its replacement, session "
                        + first.json(anew).get("id").asText());
    }

    @Test
    void a_clock_jumps() throws Exception {
        workOn(NUMBERS);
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
        mend();
        SignedInBrowser browser = SignedInBrowser.at(second.port, "ada");
        for (int hours : List.of(3, 0, -48, 0)) {
            Files.writeString(clock, "%+dh".formatted(hours));
            Await.until("libfaketime sets the clock", () -> hoursAhead(second) == hours);
            endure("the clock of n2 is off by " + hours + " h", 30, NUMBERS);
            assertThat(browser.me(second.port).statusLine()).contains(" 200 ");
            JsonNode copy = copyOf("u1");
            Await.until(
                    "files are copied still",
                    Duration.ofMinutes(1),
                    () -> !copyOf("u1").equals(copy));
            nothingIsLost();
        }
    }

    @Test
    void records_are_damaged() throws Exception {
        workOn(List.of(2));
        RunningCarrel second = lab.node(2);
        for (int round = 0; round < Integer.getInteger("carrel.rounds", 27); round++) {
            second.kill9();
            for (Desk desk : desks) if (desk.machine == 2) damage(desk, random.nextBoolean() ? "record" : "record.bak");
            second.startAgain();
            nothingIsLost();
        }
        second.kill9();
        Desk orphan = desks.removeLast();
        for (String copy : List.of("record", "record.bak")) damage(orphan, copy);
        second.startAgain();
        assertThat(second.get("admin", "/api/v1/troubles").toString()).contains(orphan.id, "pid " + orphan.pid);
        desks.add(begin(orphan.user, 2));
        nothingIsLost();
    }

    @Test
    void a_program_and_its_starter_are_killed_while_sessions_begin_and_end() throws Exception {
        workOn(List.of(2));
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
            nothingIsLost();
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
        TimeUnit.MILLISECONDS.sleep(random.nextInt(millis)); // the moment of the kill is what varies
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

    /// @param numbers of all machines, or of one that is no cluster's and starts quickly
    private void workOn(List<Integer> numbers) throws Exception {
        running = numbers;
        if (numbers.equals(NUMBERS)) lab.start();
        else lab.startAlone(numbers.getFirst());
        for (int machine : MACHINES) {
            if (!numbers.contains(machine)) continue;
            String user = lab.users.get(desks.size());
            desks.add(begin(user, machine));
            Files.writeString(lab.home(machine, user).resolve("thesis"), user);
        }
        nothingIsLost();
    }

    private Desk begin(String user, int machine) throws Exception {
        JsonNode session = lab.node(machine).startAt("n" + machine, user, "desk", "default");
        return new Desk(
                user, machine, session.get("id").asText(), session.get("pid").asLong());
    }

    /// Asks each of these gateways for a session of each machine, again and again. A machine's own sessions answer all
    /// the time, none is said to be gone, and new ones begin.
    private void endure(String fault, int seconds, List<Integer> gateways) throws Exception {
        Map<String, Integer> answers = new TreeMap<>();
        long changes = changesOfState();
        Instant end = Instant.now().plusSeconds(Math.min(seconds, MAX_FAULT_SECONDS));
        while (Instant.now().isBefore(end)) {
            for (int gateway : gateways)
                for (Desk desk : desks.subList(0, NUMBERS.size())) {
                    int status = ask(gateway, desk);
                    assertThat(status)
                            .as("%s: %s by n%d", fault, desk, gateway)
                            .isIn(gateway == desk.machine ? List.of(200) : List.of(200, 502, 503));
                    answers.merge(
                            status == 200 ? "200" : status + " by n" + gateway + " for n" + desk.machine,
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

    private void mend() throws Exception {
        Instant mended = Instant.now();
        for (int number : NUMBERS) lab.lan.mend(number);
        lab.awaitUp();
        nothingIsLost();
        System.out.println(
                "whole after " + Duration.between(mended, Instant.now()).toMillis() + " ms");
    }

    private void nothingIsLost() throws Exception {
        for (Desk desk : desks) {
            for (int gateway : running) Await.until(desk + " by n" + gateway, () -> ask(gateway, desk) == 200);
            assertThat(lab.sessions(desk.machine))
                    .filteredOn(session -> session.get("owner").asText().equals(desk.user))
                    .map(session -> session.path("pid").asLong())
                    .containsExactly(desk.pid);
            assertThat(lab.home(desk.machine, desk.user).resolve("thesis")).hasContent(desk.user);
        }
    }

    private int ask(int gateway, Desk desk) throws Exception {
        return lab.ask(gateway, desk.user, desk.id);
    }

    private long changesOfState() {
        return NUMBERS.stream()
                .flatMap(number -> lab.node(number).outputText().lines())
                .filter(line -> line.contains("node state"))
                .count();
    }

    private JsonNode copyOf(String user) throws Exception {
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

    /// A flipped bit, cut, torn, zeros, empty, or with a tail.
    private void damage(Desk desk, String copy) throws Exception {
        Path file = lab.node(desk.machine).state().resolve("n/agent/journal", desk.id, copy);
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
