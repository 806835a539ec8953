package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A class whose homes are all on n1 arrives twice at three equal nodes. Only the nodes' capacity differs from
/// the defaults of a new installation.
@LongScenario("balance")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.PERL, Thing.RSYNC})
class BalanceTest {
    private static final int STUDENTS = 60;
    private static final double MAX_RATIO_TO_MEAN = 1.15;
    private static final int MAX_LATER_MOVES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// The student who has an unreadable file.
    private static final int STAYER = STUDENTS / 2;

    private static final String UNREADABLE = "locked.txt";
    /// Replicas have only the first of these files.
    private static final List<String> FILES = List.of("project/analysis.R", "project/data/table.csv", ".cache/index");

    private final SoftAssertions softly = new SoftAssertions();
    private ThreeMachines machines;

    /// @param sessions the number of sessions on each node
    /// @param queued the number of students who waited for capacity
    /// @param moves the number of homes that have changed their node
    private record Visit(Map<String, Integer> sessions, long queued, long moves) {
        double ratioToMean() {
            return (double) Collections.max(sessions.values()) * ThreeMachines.NUMBERS.size() / STUDENTS;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {25, 60})
    @Timeout(600)
    void a_class_spreads_over_the_nodes_without_waiting_and_then_stays(int room) throws Exception {
        try (ThreeMachines prepared = new ThreeMachines(0)) {
            machines = prepared;
            machines.setCapacity(room);
            new SeededState(STUDENTS, STUDENTS, 0).writeWithHomesOnFirstNode(machines, BalanceTest::writeFiles);
            machines.startFirstNodeLast();
            machines.awaitReplicas(STUDENTS, TIMEOUT);
            for (int student = 0; student < STUDENTS; student++)
                gateway(student).token(SeededState.name(student));

            System.out.println("| room | visit | sessions | fullest / mean | queued | moves | seconds until placed"
                    + " | seconds until ready |");
            Visit first = visit(room, "first");
            Visit next = visit(room, "next");

            softly.assertThat(first.queued() + next.queued())
                    .as("the students who waited for capacity")
                    .isZero();
            softly.assertThat(first.ratioToMean())
                    .as("the fullest of %s, divided by the mean", first.sessions())
                    .isLessThanOrEqualTo(MAX_RATIO_TO_MEAN);
            softly.assertThat(next.moves()).as("the moves at the next visit").isLessThanOrEqualTo(MAX_LATER_MOVES);
            softly.check(this::checkThatADrainLeavesTheUnreadableHome);
            checkFiles();
            softly.assertAll();
        }
    }

    private static void writeFiles(int student, Path home) throws IOException {
        for (String name : FILES) {
            Files.createDirectories(home.resolve(name).getParent());
            Files.writeString(home.resolve(name), content(student, name));
        }
        Files.writeString(home.resolve("project/.rsync-filter"), "- /data/\n");
        Files.createSymbolicLink(home.resolve("latest"), Path.of(FILES.getFirst()));
        if (student == STAYER)
            Files.setAttribute(
                    Files.writeString(home.resolve(UNREADABLE), content(student, UNREADABLE)), "unix:mode", 0);
    }

    private static String content(int student, String file) {
        return file + " of " + SeededState.name(student);
    }

    private RunningCarrel gateway(int student) {
        return machines.node(student % ThreeMachines.NUMBERS.size() + 1);
    }

    private Visit visit(int room, String name) throws Exception {
        Map<String, String> before = homeNodes();
        Instant start = Instant.now();
        List<QueuedStart> starts = arriveAtOnce();
        Duration placed = Duration.between(start, Instant.now());
        Map<String, Integer> sessions = new TreeMap<>();
        for (int student = 0; student < STUDENTS; student++) {
            gateway(student)
                    .awaitState(SeededState.name(student), starts.get(student).id(), "ready");
            sessions.merge(starts.get(student).node(), 1, Integer::sum);
        }
        Duration ready = Duration.between(start, Instant.now());
        for (int student = 0; student < STUDENTS; student++)
            gateway(student)
                    .send(
                            SeededState.name(student),
                            "DELETE",
                            "/api/v1/sessions/" + starts.get(student).id(),
                            "");
        machines.awaitIdle();

        Map<String, String> after = homeNodes();
        Visit visit = new Visit(
                sessions,
                starts.stream()
                        .filter(it -> it.waits().contains(QueuedStart.IN_LINE))
                        .count(),
                before.keySet().stream()
                        .filter(user -> !before.get(user).equals(after.get(user)))
                        .count());
        System.out.printf(
                Locale.ROOT,
                "| %d | %s | %s | %.2f | %d | %d | %.1f | %.1f |%n",
                room,
                name,
                sessions,
                visit.ratioToMean(),
                visit.queued(),
                visit.moves(),
                placed.toMillis() / 1e3,
                ready.toMillis() / 1e3);
        for (int student = 0; student < STUDENTS; student++)
            softly.assertThat(starts.get(student).node())
                    .as("the session of %s runs on the home node", SeededState.name(student))
                    .isEqualTo(after.get(SeededState.name(student)));
        return visit;
    }

    private List<QueuedStart> arriveAtOnce() throws Exception {
        List<Callable<QueuedStart>> requests = IntStream.range(0, STUDENTS)
                .<Callable<QueuedStart>>mapToObj(
                        student -> () -> QueuedStart.request(gateway(student), SeededState.name(student), "desk"))
                .toList();
        List<QueuedStart> starts = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(STUDENTS)) {
            for (Future<QueuedStart> result : threads.invokeAll(requests)) starts.add(result.get());
        }
        return starts;
    }

    private Map<String, String> homeNodes() throws Exception {
        Map<String, String> nodes = new TreeMap<>();
        for (JsonNode home : machines.node(1).get("admin", "/api/v1/homes").path("items"))
            nodes.put(home.get("user").asText(), home.get("node").asText());
        return nodes;
    }

    /// The visits may never have tried to move this home, but a start on a drained node always does.
    private void checkThatADrainLeavesTheUnreadableHome() throws Exception {
        RunningCarrel.drain(machines.nodes(), "n1");
        RunningCarrel gateway = gateway(STAYER);
        String[] ticket = {""};
        Await.until("the start names the unreadable file", Duration.ofSeconds(30), () -> {
            String request = "{\"app\":\"desk\",\"queue\":true" + ticket[0] + "}";
            String response = gateway.send(SeededState.name(STAYER), "POST", "/api/v1/sessions", request)
                    .body();
            System.out.println("with an unreadable file on a drained node: " + response);
            JsonNode json = gateway.json(response);
            assertThat(json.has("ticket"))
                    .as("the student has to wait: %s", response)
                    .isTrue();
            ticket[0] = ",\"ticket\":" + json.get("ticket");
            return response.contains(UNREADABLE);
        });
    }

    private void checkFiles() throws Exception {
        Map<String, String> nodes = homeNodes();
        for (int student = 0; student < STUDENTS; student++) {
            String user = SeededState.name(student);
            Path home = machines.home(Integer.parseInt(nodes.get(user).substring(1)), user);
            for (String name : FILES) softly.assertThat(home.resolve(name)).hasContent(content(student, name));
            softly.assertThat(home.resolve("project/.rsync-filter")).hasContent("- /data/");
            softly.assertThat(home.resolve("latest")).isSymbolicLink().hasContent(content(student, FILES.getFirst()));
            softly.assertThat(home).isDirectoryNotContaining("glob:**/from n*");
        }
        String stayer = SeededState.name(STAYER);
        softly.assertThat(nodes).containsEntry(stayer, "n1");
        softly.assertThat(machines.home(1, stayer).resolve(UNREADABLE)).hasContent(content(STAYER, UNREADABLE));
        for (RunningCarrel node : machines.nodes())
            softly.assertThat(node.state().resolve("n/homes")).isDirectoryNotContaining("glob:**/.aside.*");
    }
}
