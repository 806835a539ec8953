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
import java.util.concurrent.FutureTask;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.Usage;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The test is the starter.
@Timeout(60)
class SharedLineTest {
    private static final Ask.Measure ASK =
            new Ask.Measure(new Identity(new SessionId("sharedsharedshar"), 4242, 1, "a-boot-id", 70_000));
    private static final Told USED = new Told.Used(new Usage(1, 2, 3));

    private ServerSocketChannel listener;
    private StarterConnection starter;
    private SharedLine line;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(directory.resolve("s")));
        starter = new StarterConnection(directory.resolve("s"));
        line = new SharedLine(starter, Duration.ofMinutes(1));
    }

    @AfterEach
    void close() throws IOException {
        starter.close();
        listener.close();
    }

    @Test
    void who_waits_asks_over_the_same_connection_and_the_last_one_hangs_up() throws Exception {
        FutureTask<Told> first = ask();
        try (SocketChannel only = listener.accept()) {
            FutureTask<Told> second = askAndWaitInLine();
            answer(only, first);
            answer(only, second);
            assertThat(only.read(ByteBuffer.allocate(1))).isEqualTo(-1);
        }
    }

    @Test
    void a_connection_that_was_lost_meanwhile_is_replaced() throws Exception {
        FutureTask<Told> first = ask();
        FutureTask<Told> second;
        try (SocketChannel lost = listener.accept()) {
            second = askAndWaitInLine();
            answer(lost, first);
        }
        try (SocketChannel next = listener.accept()) {
            answer(next, second);
        }
    }

    @Test
    void a_measurement_that_hangs_holds_up_no_other() throws Exception {
        line = new SharedLine(starter, Duration.ofMillis(10));
        FutureTask<Told> first = ask();
        try (SocketChannel hanging = listener.accept()) {
            FutureTask<Told> second = ask();
            try (SocketChannel own = listener.accept()) {
                answer(own, second);
            }
            answer(hanging, first);
        }
    }

    private FutureTask<Told> ask() {
        FutureTask<Told> asked = new FutureTask<>(() -> line.exchange(ASK));
        Thread.ofPlatform().daemon().start(asked);
        return asked;
    }

    private FutureTask<Told> askAndWaitInLine() throws Exception {
        FutureTask<Told> asked = new FutureTask<>(() -> line.exchange(ASK));
        Thread asker = Thread.ofPlatform().daemon().start(asked);
        Await.until("it waits", () -> asker.getState() == Thread.State.TIMED_WAITING);
        return asked;
    }

    private static void answer(SocketChannel over, FutureTask<Told> asked) throws Exception {
        assertThat(StarterWire.asked(over)).isEqualTo(ASK);
        StarterWire.tell(over, USED);
        assertThat(asked.get()).isEqualTo(USED);
    }
}
