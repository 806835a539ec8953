package org.carrel.gateway.restart;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.restart.PacketSocket.Packet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PacketSocketTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(1);

    @TempDir
    Path directory;

    private Path path;
    private PacketSocket listener;
    private PacketSocket here;
    private PacketSocket there;

    @BeforeEach
    void connect() throws IOException {
        path = directory.resolve("s");
        listener = PacketSocket.listen(path);
        here = PacketSocket.connect(path);
        there = listener.accept().orElseThrow();
    }

    @AfterEach
    void close() {
        here.close();
        there.close();
        listener.close();
    }

    @Test
    void a_descriptor_goes_with_its_packet_and_is_the_same_socket_at_the_other_end() throws Exception {
        ListeningSocket first = ListeningSocket.bind(loopback());
        ListeningSocket second = ListeningSocket.bind(loopback());
        here.send("none");
        here.send("both", first.descriptor(), second.descriptor());
        here.send("one", second.descriptor());
        first.close();
        second.close();
        assertThat(there.receive(TIMEOUT)).isEqualTo(new Packet("none", List.of()));
        List<ListeningSocket> received = new ArrayList<>();
        for (String text : List.of("both", "one")) {
            Packet packet = there.receive(TIMEOUT);
            assertThat(packet.text()).isEqualTo(text);
            for (int file : packet.files()) received.add(ListeningSocket.received(file));
        }
        assertThat(received)
                .extracting(ListeningSocket::address)
                .containsExactly(first.address(), second.address(), second.address());
        for (ListeningSocket one : received)
            new Socket(loopback().getAddress(), one.address().getPort()).close();
        received.forEach(ListeningSocket::close);
    }

    @Test
    void sends_the_maximum_number_of_descriptors_and_rejects_one_more() throws Exception {
        ListeningSocket one = ListeningSocket.bind(loopback());
        here.send("full", files(one, PacketSocket.MAX_PACKET_FILES));
        Packet full = there.receive(TIMEOUT);
        assertThat(full.files()).hasSize(PacketSocket.MAX_PACKET_FILES);
        assertThat(Descriptors.countReferences(one.descriptor())).isEqualTo(PacketSocket.MAX_PACKET_FILES + 1);
        full.drop();
        assertThat(Descriptors.countReferences(one.descriptor())).isEqualTo(1);
        assertThatThrownBy(() -> here.send("more", files(one, PacketSocket.MAX_PACKET_FILES + 1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("65");
        one.close();
    }

    @Test
    void closes_all_descriptors_of_a_packet_that_has_too_many() throws Exception {
        ListeningSocket one = ListeningSocket.bind(loopback());
        try (Raw raw = new Raw()) {
            PacketSocket receiver = listener.accept().orElseThrow();
            raw.send(10, files(one, PacketSocket.MAX_PACKET_FILES + 6));
            assertThatThrownBy(() -> receiver.receive(TIMEOUT))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("exceeds the size limit");
            assertThat(Descriptors.countReferences(one.descriptor())).isEqualTo(1);
            receiver.close();
        }
        one.close();
    }

    @Test
    void sends_a_packet_of_the_maximum_size_and_rejects_a_larger_one() throws Exception {
        String largest = "x".repeat(PacketSocket.MAX_PACKET_BYTES);
        here.send(largest);
        assertThat(there.receive(TIMEOUT).text()).isEqualTo(largest);
        assertThatThrownBy(() -> here.send(largest + "x")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> here.send("")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_packet_with_more_bytes_than_allowed_is_refused_and_its_descriptors_closed() throws Exception {
        ListeningSocket one = ListeningSocket.bind(loopback());
        try (Raw raw = new Raw()) {
            PacketSocket receiver = listener.accept().orElseThrow();
            raw.send(PacketSocket.MAX_PACKET_BYTES + 1, files(one, 2));
            raw.send(3);
            assertThatThrownBy(() -> receiver.receive(TIMEOUT))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("exceeds the size limit");
            assertThat(Descriptors.countReferences(one.descriptor())).isEqualTo(1);
            assertThat(receiver.receive(TIMEOUT).text()).as("the next one").isEqualTo("xxx");
            receiver.close();
        }
        one.close();
    }

    @Test
    void sent_packets_can_still_be_read_after_the_peer_closes() throws Exception {
        ListeningSocket one = ListeningSocket.bind(loopback());
        here.send("last", one.descriptor());
        here.close();
        Packet last = there.receive(TIMEOUT);
        assertThat(last.text()).isEqualTo("last");
        last.drop();
        assertThatThrownBy(() -> there.receive(TIMEOUT)).isInstanceOf(EOFException.class);
        assertThatThrownBy(() -> there.send("anybody?")).isInstanceOf(IOException.class);
        one.close();
    }

    @Test
    void a_peer_that_closes_with_unread_packets_causes_eof() throws Exception {
        here.send("never read");
        there.close();
        assertThatThrownBy(() -> here.receive(TIMEOUT)).isInstanceOf(EOFException.class);
    }

    @Test
    void unreceived_descriptors_are_closed_with_the_socket() throws Exception {
        ListeningSocket one = ListeningSocket.bind(loopback());
        here.send("unread", one.descriptor());
        here.close();
        there.close();
        one.close();
        // The connection is refused, because no descriptor of the listener remains open.
        assertThatThrownBy(
                        () -> new Socket(loopback().getAddress(), one.address().getPort()).close())
                .isInstanceOf(IOException.class);
    }

    @Test
    void distinguishes_a_timeout_from_eof() {
        assertThatThrownBy(() -> there.receive(SHORT_TIMEOUT)).isInstanceOf(InterruptedIOException.class);
    }

    @Test
    void closing_wakes_blocked_threads() throws Exception {
        CompletableFuture<Object> received = waiting(() -> there.receive(TIMEOUT));
        CompletableFuture<Object> accepted = waiting(() -> listener.accept().isEmpty());
        there.close();
        listener.close();
        assertThat(received.get(30, TimeUnit.SECONDS)).isInstanceOf(EOFException.class);
        assertThat(accepted.get(30, TimeUnit.SECONDS)).isEqualTo(true);
        assertThatThrownBy(() -> there.send("closed")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> there.receive(SHORT_TIMEOUT)).isInstanceOf(EOFException.class);
    }

    @Test
    void only_the_owner_may_connect_and_a_new_listener_replaces_the_old_one() throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .isEqualTo("rw-------");
        assertThat(there.peerUid()).isEqualTo(ControlSocket.ownUid());
        try (PacketSocket next = PacketSocket.listen(path);
                PacketSocket asker = PacketSocket.connect(path);
                PacketSocket asked = next.accept().orElseThrow()) {
            asker.send("new");
            assertThat(asked.receive(TIMEOUT).text()).isEqualTo("new");
        }
    }

    @Test
    void distinguishes_a_missing_listener_from_other_failures() throws Exception {
        listener.close();
        assertThatThrownBy(() -> PacketSocket.connect(path)).isInstanceOf(PacketSocket.NoListenerException.class);
        Files.delete(path);
        assertThatThrownBy(() -> PacketSocket.connect(path)).isInstanceOf(PacketSocket.NoListenerException.class);
        Path notASocket = Files.createDirectory(directory.resolve("d")).resolve("f");
        assertThatThrownBy(
                        () -> PacketSocket.connect(Files.createFile(notASocket).resolve("s")))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(PacketSocket.NoListenerException.class);
        assertThatThrownBy(() -> PacketSocket.listen(Path.of("/tmp/" + "x".repeat(103))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("too long");
    }

    private interface Waiting {
        Object get() throws IOException;
    }

    private static CompletableFuture<Object> waiting(Waiting waiting) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        Thread.ofPlatform().daemon().start(() -> {
            try {
                outcome.complete(waiting.get());
            } catch (IOException failed) {
                outcome.complete(failed);
            }
        });
        return outcome;
    }

    private static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private static int[] files(ListeningSocket one, int count) {
        int[] files = new int[count];
        Arrays.fill(files, one.descriptor());
        return files;
    }

    /// Sends invalid packets that [PacketSocket] would refuse to send.
    private final class Raw implements AutoCloseable {
        private final int descriptor;

        Raw() throws IOException {
            descriptor = (int) SystemCalls.SOCKET.callOrThrow(1, 5, 0);
            byte[] name = path.toString().getBytes(StandardCharsets.UTF_8);
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment address = arena.allocate(2 + name.length + 1, 2);
                address.set(JAVA_SHORT, 0, (short) 1);
                MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
                SystemCalls.CONNECT.callOrThrow(descriptor, address, (int) address.byteSize());
            }
        }

        void send(int bytes, int... files) throws IOException {
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment vector = arena.allocate(16, 8);
                vector.set(ADDRESS, 0, arena.allocate(bytes).fill((byte) 'x'));
                vector.set(JAVA_LONG, 8, bytes);
                MemorySegment message = arena.allocate(56, 8);
                message.set(ADDRESS, 16, vector);
                message.set(JAVA_LONG, 24, 1);
                if (files.length > 0) {
                    MemorySegment control = arena.allocate(16 + (4L * files.length + 7) / 8 * 8, 8);
                    control.set(JAVA_LONG, 0, 16 + 4L * files.length);
                    control.set(JAVA_INT, 8, 1);
                    control.set(JAVA_INT, 12, 1);
                    MemorySegment.copy(files, 0, control, JAVA_INT, 16, files.length);
                    message.set(ADDRESS, 32, control);
                    message.set(JAVA_LONG, 40, control.byteSize());
                }
                SystemCalls.SENDMSG.callOrThrow(descriptor, message, 0);
            }
        }

        @Override
        public void close() {
            SystemCalls.close(descriptor);
        }
    }
}
