package org.carrel.gateway.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.Closer;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Place;
import org.carrel.gateway.restart.Predecessor.RefusedException;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a hot restart tolerates a slow process, and that both processes agree on the result of a timeout.
class SlowHandoverTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Ask ASK = new Ask(HandoverMessage.PROTOCOL, 1, "test", true, true);

    private final Closer closer = new Closer();
    private Path path;
    private PacketSocket control;

    private record Ends(Successor inOld, Predecessor inNew) {}

    @BeforeEach
    void listen(@TempDir Path directory) throws IOException {
        path = directory.resolve("s");
        control = closer.add(PacketSocket.listen(path));
    }

    @AfterEach
    void close() {
        closer.close();
    }

    @Test
    void reports_progress_only_after_more_work_was_done() throws IOException {
        HandoverChannel channel = new HandoverChannel(connect(), true);
        PacketSocket other = accept();
        AtomicLong work = new AtomicLong();
        channel.measure(work::get);
        for (int round = 0; round < 2; round++) {
            work.incrementAndGet();
            channel.report();
            assertThat(other.receive(Duration.ZERO).text()).isEqualTo("working {}");
            channel.report();
            assertThrows(InterruptedIOException.class, () -> other.receive(Duration.ZERO));
        }
    }

    @Test
    void sends_no_progress_to_a_released_version() throws IOException {
        Place released = (Place) HandoverMessage.parse("place {\"pid\":1,\"uid\":0,\"version\":\"0.10.0\"}");
        HandoverChannel channel = new HandoverChannel(connect(), released.takesProgress());
        channel.measure(() -> 1);
        channel.report();
        assertThrows(InterruptedIOException.class, () -> accept().receive(Duration.ZERO));
    }

    @Test
    void keeps_waiting_after_a_progress_report() throws IOException {
        PacketSocket slow = connect();
        HandoverChannel channel = new HandoverChannel(accept(), true);
        slow.send("working {}");
        slow.send("took {}");
        assertThat(channel.receive(Duration.ZERO).message()).isEqualTo(new HandoverMessage.Took());
    }

    @Test
    void a_process_that_is_ready_too_late_learns_of_the_timeout() throws Exception {
        Ends ends = startHandover();
        assertThrows(InterruptedIOException.class, () -> ends.inOld().awaitReady(Duration.ZERO));
        ends.inOld().close();
        assertThatThrownBy(() -> ends.inNew().receive(new ArrayList<>()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("timed out");
    }

    @Test
    void a_process_cannot_take_over_after_the_timeout() throws Exception {
        Ends ends = startHandover();
        ends.inOld()
                .abort(assertThrows(
                        InterruptedIOException.class, () -> ends.inOld().awaitTakeover(Duration.ZERO)));
        assertThatThrownBy(ends.inNew()::confirmTakeover)
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("timed out");
    }

    @Test
    void a_refusal_arrives_although_progress_reports_were_left_unread() throws IOException {
        PacketSocket refused = connect();
        try (Successor successor = new Successor(accept(), ASK, () -> {})) {
            refused.send("working {}");
            successor.refuse("no");
        }
        assertThat(refused.receive(TIMEOUT).text()).startsWith("refused ");
    }

    @Test
    void sending_to_a_process_that_does_not_read_times_out() throws IOException {
        PacketSocket sender = connect();
        assertThrows(InterruptedIOException.class, () -> {
            for (int i = 0; i < 10_000; i++) sender.send(Duration.ZERO, "x".repeat(10_000));
        });
    }

    @Test
    @Needs(Needs.Thing.PERL)
    void kills_a_process_that_hangs() throws Exception {
        String script = "use Socket; socket(S, PF_UNIX, SOCK_SEQPACKET, 0); connect(S, sockaddr_un($ARGV[0])); <STDIN>";
        Process hanging = new ProcessBuilder("perl", "-e", script, path.toString()).start();
        try (Successor successor = new Successor(accept(), ASK, () -> {})) {
            assertThrows(InterruptedIOException.class, () -> successor.awaitReady(Duration.ZERO));
            assertThat(hanging.waitFor(TIMEOUT)).isTrue();
            assertThat(hanging.exitValue()).isEqualTo(137);
        } finally {
            hanging.destroyForcibly();
        }
    }

    private Ends startHandover() throws Exception {
        FutureTask<Predecessor> request =
                new FutureTask<>(() -> Predecessor.requestHandover(path, "test").orElseThrow());
        Thread.ofPlatform().start(request);
        PacketSocket socket = accept();
        Ask ask = (Ask) HandoverMessage.parse(socket.receive(TIMEOUT).text());
        ListeningSocket listening = ListeningSocket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        int file = listening.descriptor();
        socket.send(HandoverMessage.text(new Place(1, 0, "test", true)), file, file, file);
        listening.close();
        Predecessor predecessor = closer.add(request.get());
        predecessor.listeners().forEach(ListeningSocket::close);
        return new Ends(new Successor(socket, ask, () -> {}), predecessor);
    }

    private PacketSocket connect() throws IOException {
        return closer.add(PacketSocket.connect(path));
    }

    private PacketSocket accept() throws IOException {
        return closer.add(control.accept().orElseThrow());
    }
}
