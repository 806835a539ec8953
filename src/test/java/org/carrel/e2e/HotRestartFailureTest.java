package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.Predecessor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Tests that one process keeps serving when a hot restart fails at any step. The tests share one node, which each
/// leaves running.
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HotRestartFailureTest {
    private static RunningCarrel carrel;

    @BeforeAll
    static void open() throws Exception {
        carrel = RunningCarrel.demo();
    }

    @AfterAll
    static void close() throws Exception {
        if (carrel != null) carrel.close();
    }

    /// This test runs first, because it does not wait until an earlier upgrade has finished.
    @Test
    @Order(1)
    void the_old_process_keeps_serving_if_its_successor_exits_at_any_step() throws Exception {
        Path control = carrel.state().resolve("demo/n1/agent/control.sock");
        AtomicBoolean over = new AtomicBoolean();
        List<ContinuousClient> uses = createClients(over);
        uses.forEach(ContinuousClient::start);
        long pid = carrel.pid();
        // The successor requests the takeover and then disconnects.
        Predecessor asked = Predecessor.requestHandover(control, "test").orElseThrow();
        asked.listeners().forEach(listener -> listener.close());
        asked.close();
        awaitProgress(uses);
        // The successor receives all sockets and connections and then dies.
        RunningCarrel.await("its place can be asked for again", () -> takeAndDie(control));
        awaitProgress(uses);
        over.set(true);
        for (ContinuousClient use : uses) use.join();
        try {
            assertThat(uses).allSatisfy(use -> assertThat(use.failures()).isEmpty());
            assertThat(carrel.pid()).isEqualTo(pid);
        } catch (AssertionError failure) {
            throw carrel.withLogs(failure);
        }
        // A real upgrade must still succeed.
        carrel.upgrade();
    }

    @Test
    void the_new_process_starts_if_the_old_one_dies_during_the_upgrade() throws Exception {
        JsonNode session = carrel.start("ada", "hello", "default");
        Process command = carrel.startUpgrade();
        List<String> output = new ArrayList<>();
        try (BufferedReader lines = command.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                if (line.contains("preparing")) carrel.kill9();
            }
        }
        assertThat(command.waitFor()).as("%s", output).isZero();
        carrel.trackSuccessor(String.join("\n", output));
        assertThat(carrel.get("ada", "/api/v1/sessions/" + session.get("id").asText())
                        .path("state")
                        .asText())
                .isEqualTo("ready");
    }

    /// An unfinished request blocks the old process between the "ready" and "yours" messages, which guarantees that
    /// it is killed in that interval.
    @Test
    void service_continues_if_the_old_process_dies_after_the_new_one_reports_ready() throws Exception {
        try (Socket page = new Socket(InetAddress.getLoopbackAddress(), carrel.port)) {
            String id = carrel.start("ada", "hello", "default").get("id").asText();
            String pid = pid(carrel.raw("ada", id, "GET", "/who", ""));
            page.getOutputStream()
                    .write(("POST /api/v1/sessions HTTP/1.1\r\nHost: localhost:" + carrel.port
                                    + "\r\nAuthorization: Bearer " + carrel.token("ada")
                                    + "\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{")
                            .getBytes(StandardCharsets.US_ASCII));
            AtomicBoolean over = new AtomicBoolean();
            List<String> refused = new CopyOnWriteArrayList<>();
            Thread dialling = Thread.ofPlatform().start(() -> connectRepeatedly(carrel.port, over, refused));
            try {
                Process command = carrel.startUpgrade();
                List<String> output = new ArrayList<>();
                try (BufferedReader lines = command.inputReader()) {
                    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                        output.add(line);
                        if (line.contains("taking over")) carrel.kill9();
                    }
                }
                assertThat(command.waitFor()).as("%s", output).isZero();
                assertThat(output).anyMatch(line -> line.contains("exited during the handover; starting"));
                carrel.trackSuccessor(String.join("\n", output));
                assertThat(pid(carrel.raw("ada", id, "GET", "/who", ""))).isEqualTo(pid);
            } finally {
                over.set(true);
                dialling.join();
            }
            assertThat(refused).isEmpty();
            carrel.upgrade();
        }
    }

    /// This test runs last, because the node may see the unreadable users file too.
    @Test
    @Order(Integer.MAX_VALUE)
    void a_failed_start_of_the_new_process_is_reported_and_the_old_one_keeps_running() throws Exception {
        long pid = carrel.pid();
        Path users = carrel.state().resolve("demo/n1/users");
        Path original = Files.move(users, users.resolveSibling("users.original"));
        Files.createDirectory(users); // This makes the users file unreadable.
        RunningCarrel.CommandResult tried = carrel.tryUpgrade();
        Files.delete(users);
        Files.move(original, users);
        assertThat(tried.status()).as(tried.output()).isNotZero();
        assertThat(tried.output()).contains("not started", pid + " is still running");
        assertThat(ProcessHandle.of(pid)).isPresent();
        assertThat(carrel.health()).isEqualTo(200);
    }

    private static List<ContinuousClient> createClients(AtomicBoolean over) throws Exception {
        String id = carrel.start("ada", "hello", "default").get("id").asText();
        String host = id + ".localhost:" + carrel.port;
        String token = "Authorization: Bearer " + carrel.token("ada");
        return List.of(
                ContinuousClient.requests(carrel.port, host, "/count", over, token, "Origin: http://" + host),
                ContinuousClient.newConnections(carrel.port, over),
                ContinuousClient.echo(carrel.webSocket("ada", id, "/echo"), over),
                ContinuousClient.stream(carrel.port, host, "/ticks", over, token));
    }

    /// Acts as a successor that receives all connections and then dies.
    /// @return false if the old process does not accept a takeover yet
    private static boolean takeAndDie(Path control) {
        List<HandedConnection> handedConnections = new ArrayList<>();
        try (Predecessor old = Predecessor.requestHandover(control, "test").orElseThrow()) {
            old.receive(handedConnections);
            old.listeners().forEach(listener -> listener.close());
            handedConnections.forEach(HandedConnection::drop);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void connectRepeatedly(int port, AtomicBoolean over, List<String> refused) {
        while (!over.get())
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(0);
                // Limit the rate, because each connection occupies a local port for a minute.
                LockSupport.parkNanos(2_000_000);
            } catch (ConnectException nobodyListens) {
                refused.add(nobodyListens.toString());
            } catch (IOException reset) {
                // A connection that the old process had accepted was reset when that process died.
            }
    }

    private static String pid(String who) {
        int at = who.indexOf("\"pid\":");
        assertThat(at).as(who).isNotNegative();
        return who.substring(at, who.indexOf(',', at));
    }

    private static void awaitProgress(List<ContinuousClient> uses) throws Exception {
        for (ContinuousClient use : uses) use.awaitProgress();
    }
}
