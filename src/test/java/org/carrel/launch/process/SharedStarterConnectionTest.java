package org.carrel.launch.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Usage;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests [SharedStarterConnection], with the test acting as the privileged starter.
@Timeout(60)
class SharedStarterConnectionTest {
    private static final Request.Measure ASK =
            new Request.Measure(new SessionLeader(new SessionId("sharedsharedshar"), 4242, 1, "a-boot-id", 70_000));
    private static final Response USED = new Response.Measured(new Usage(1, 2, 3));

    private ServerSocketChannel listener;
    private StarterConnection starter;
    private SharedStarterConnection line;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(directory.resolve("s")));
        starter = new StarterConnection(directory.resolve("s"));
        line = new SharedStarterConnection(starter, Duration.ofMinutes(1));
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    @Test
    void queued_requests_share_a_connection_that_closes_after_the_last_one() throws Exception {
        FutureTask<Response> first = ask();
        try (SocketChannel only = listener.accept()) {
            FutureTask<Response> second = askAndWaitInLine();
            answer(only, first);
            answer(only, second);
            assertThat(only.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }

    @Test
    void a_connection_that_was_lost_meanwhile_is_replaced() throws Exception {
        FutureTask<Response> first = ask();
        FutureTask<Response> second;
        try (SocketChannel lost = listener.accept()) {
            second = askAndWaitInLine();
            answer(lost, first);
        }
        try (SocketChannel next = listener.accept()) {
            answer(next, second);
        }
    }

    @Test
    void a_hanging_measurement_does_not_block_others() throws Exception {
        line = new SharedStarterConnection(starter, Duration.ofMillis(10));
        FutureTask<Response> first = ask();
        try (SocketChannel hanging = listener.accept()) {
            FutureTask<Response> second = ask();
            try (SocketChannel own = listener.accept()) {
                answer(own, second);
            }
            answer(hanging, first);
        }
    }

    @Test
    void a_slow_starter_gets_a_limited_number_of_connections() throws Exception {
        line = new SharedStarterConnection(starter, Duration.ZERO);
        List<SocketChannel> slow = new ArrayList<>();
        for (int i = 0; i <= SharedStarterConnection.MAX_EXTRA_CONNECTIONS; i++) {
            var _ = ask();
            slow.add(listener.accept());
        }
        FutureTask<Response> waiting = askAndWaitInLine();
        for (SocketChannel each : slow) each.close();
        try (SocketChannel next = listener.accept()) {
            answer(next, waiting);
        }
    }

    private FutureTask<Response> ask() {
        FutureTask<Response> asked = new FutureTask<>(() -> line.exchange(ASK));
        Thread.ofPlatform().daemon().start(asked);
        return asked;
    }

    private FutureTask<Response> askAndWaitInLine() throws Exception {
        FutureTask<Response> asked = new FutureTask<>(() -> line.exchange(ASK));
        Thread asker = Thread.ofPlatform().daemon().start(asked);
        Await.until("it waits", () -> asker.getState() == Thread.State.TIMED_WAITING);
        return asked;
    }

    private static void answer(SocketChannel over, FutureTask<Response> asked) throws Exception {
        assertThat(StarterWire.readRequest(over)).isEqualTo(ASK);
        StarterWire.writeResponse(over, USED);
        assertThat(asked.get()).isEqualTo(USED);
    }
}
