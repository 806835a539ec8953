package org.carrel.gateway.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.base.LoopFailures;
import org.carrel.gateway.restart.HandoverMessage.Ask;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.HandoverMessage.Place;
import org.carrel.gateway.restart.HandoverMessage.Refused;
import org.carrel.gateway.restart.HandoverMessage.Who;
import org.carrel.gateway.restart.PacketSocket.Packet;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.PrivateFields;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which users may connect to the control socket of a running Carrel, and how their requests are handled.
class ControlSocketTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Me ME = new Me(812, 1000, "0.4", List.of("up"), "/srv", Map.of());
    private static final int SERVED_AT_ONCE = 4;
    private static final int OTHER_UID = 79_999;

    @TempDir
    Path directory;

    private final BlockingQueue<Successor> successors = new LinkedBlockingQueue<>();
    private Path path;
    private ListeningSocket listening;
    private ControlSocket control;

    @BeforeEach
    void open() throws IOException {
        path = directory.resolve("control.sock");
        listening = ListeningSocket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        control = ControlSocket.open(path, ME, _ -> List.of(listening.duplicate()), successors::add);
    }

    @AfterEach
    void close() {
        control.close();
        successors.forEach(Successor::close);
        listening.close();
    }

    @Test
    void keeps_accepting_after_an_exception_and_reports_it() throws Exception {
        try (var _ = LoopFailures.openScope()) {
            close();
            open();
            Object permits = PrivateFields.get(control, "clientPermits");
            PrivateFields.set(control, "clientPermits", null);
            PacketSocket.connect(path).close();
            Await.until("a failure", () -> LoopFailures.current().list().size() == 1);
            PrivateFields.set(control, "clientPermits", permits);
            assertThat(Predecessor.describe(path)).contains(ME);
            Await.until("the recovery", () -> LoopFailures.current().list().isEmpty());
        }
    }

    @Test
    void reports_the_identity_of_the_running_process() throws IOException {
        assertThat(Predecessor.describe(path)).contains(ME);
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
    void another_user_gets_no_response_even_if_the_file_permissions_allow_access() throws Exception {
        assertThat(responseFor(0)).startsWith("me {");
        assertThat(responseFor(OTHER_UID)).as("by the file").isEqualTo("not connected");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(responseFor(OTHER_UID)).as("by its user").isEqualTo("");
        assertThat(Predecessor.describe(path)).contains(ME);
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
    void refuses_to_take_over_from_another_users_process() throws Exception {
        Path strangers = Files.createDirectory(directory.resolve("d"));
        Files.setAttribute(strangers, "unix:uid", OTHER_UID);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path trap = strangers.resolve("s");
        Process stranger = perl(
                OTHER_UID,
                trap,
                "bind(S, sockaddr_un($p)) or die; listen(S, 1) or die; print qq(here\n); $|=1; accept(C, S); <STDIN>");
        try {
            assertThat(stranger.inputReader().readLine()).isEqualTo("here");
            Files.setAttribute(trap, "unix:uid", 0);
            assertThatThrownBy(() -> Predecessor.describe(trap))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("belongs to another user");
        } finally {
            stranger.destroyForcibly().waitFor();
        }
    }

    @Test
    void rejects_an_invalid_request_and_serves_the_next_one() throws Exception {
        for (String hostile : List.of("x", "who", "ready {}", "took {}", "busy {\"uses\":[]}", "ask {", "ask []"))
            try (PacketSocket asker = PacketSocket.connect(path)) {
                int mine = listening.descriptor();
                asker.send(hostile, mine, mine);
                try {
                    Packet answer = asker.receive(TIMEOUT);
                    assertThat(HandoverMessage.parse(answer.text())).isInstanceOf(Refused.class);
                } catch (EOFException closed) {
                    // Closing without a response is also a valid rejection.
                }
            }
        assertThat(Predecessor.describe(path)).contains(ME);
        Await.until(
                "the files that came along are closed", () -> Descriptors.countReferences(listening.descriptor()) == 1);
    }

    @Test
    void idle_clients_release_their_capacity_when_they_disconnect() throws Exception {
        List<PacketSocket> mute = new ArrayList<>();
        for (int i = 0; i < SERVED_AT_ONCE; i++) mute.add(PacketSocket.connect(path));
        Await.until("the room is full", () -> !isServed());
        mute.forEach(PacketSocket::close);
        Await.until("there is room again", this::isServed);
    }

    @Test
    void rejects_another_protocol_version_and_reports_both_versions() throws IOException {
        try (PacketSocket asker = PacketSocket.connect(path)) {
            asker.send(HandoverMessage.text(new Ask(99, 1, "9", true, true)));
            assertThat(HandoverMessage.parse(asker.receive(TIMEOUT).text()))
                    .isInstanceOfSatisfying(
                            Refused.class,
                            refused -> assertThat(refused.why())
                                    .contains("99", "the running process uses version " + HandoverMessage.PROTOCOL));
        }
    }

    @Test
    void allows_one_takeover_at_a_time_and_another_after_it_is_abandoned() throws Exception {
        try (PacketSocket first = PacketSocket.connect(path)) {
            Packet place = ask(first);
            assertThat(HandoverMessage.parse(place.text()))
                    .isEqualTo(new Place(ME.pid(), ME.uid(), ME.version(), true));
            assertThat(place.files()).as("output, error, listener").hasSize(3);
            place.drop();
            try (PacketSocket second = PacketSocket.connect(path)) {
                assertThat(HandoverMessage.parse(ask(second).text()))
                        .isEqualTo(new Refused("another process is already taking over from the running Carrel"));
            }
            first.send(HandoverMessage.text(new Who())); // The protocol expects `Ready` here.
        }
        try (Predecessor place = awaitPlace()) {
            assertThat(place.pid()).isEqualTo(ME.pid());
            assertThat(successors).isEmpty();
            place.confirmTakeover(); // This message is sent too early.
            place.listeners().forEach(ListeningSocket::close);
        }
        try (Predecessor place = awaitPlace()) {
            place.listeners().forEach(ListeningSocket::close);
            Thread.ofPlatform().daemon().start(() -> {
                try {
                    place.receive(new ArrayList<>());
                } catch (IOException over) {
                    // This test transfers no connections.
                }
            });
            Successor successor = successors.poll(30, TimeUnit.SECONDS);
            assertThat(successor).isNotNull();
            successor.close();
        }
        Await.until("everything that came is closed", () -> Descriptors.countReferences(listening.descriptor()) == 1);
    }

    private boolean isServed() {
        try {
            return Predecessor.describe(path).isPresent();
        } catch (IOException full) {
            return false;
        }
    }

    private static Packet ask(PacketSocket asker) throws IOException {
        asker.send(HandoverMessage.text(new Ask(HandoverMessage.PROTOCOL, 1, "test", true, true)));
        return asker.receive(TIMEOUT);
    }

    private Predecessor awaitPlace() throws Exception {
        List<Predecessor> place = new ArrayList<>();
        Await.until("the place can be asked for", () -> {
            try {
                return place.add(Predecessor.requestHandover(path, "test").orElseThrow());
            } catch (Predecessor.RefusedException notYet) {
                return false;
            }
        });
        return place.getFirst();
    }

    /// Returns the response that a process with this UID gets, or an empty string if there is none.
    private String responseFor(int asUid) throws Exception {
        Process process = perl(
                asUid,
                path,
                "connect(S, sockaddr_un($p)) or do { print qq(not connected); exit };"
                        + " send(S, qq(who {}), 0); recv(S, my $said, 65536, 0); print $said");
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static Process perl(int uid, Path path, String code) throws IOException {
        String script = "use Socket; $| = 1; my ($u, $p) = @ARGV; $( = $) = $u; $< = $> = $u; die if $> != $u;"
                + " socket(S, PF_UNIX, SOCK_SEQPACKET, 0) or die; " + code;
        return new ProcessBuilder("perl", "-e", script, Integer.toString(uid), path.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
