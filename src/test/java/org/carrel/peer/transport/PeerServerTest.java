package org.carrel.peer.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.carrel.base.http.Feed;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.restart.SocketDescriptors;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which connections the peer server accepts, using real sockets.
class PeerServerTest {
    private static final SessionId ADA_SESSION = new SessionId("adaadaadaadaadaa");
    private static final SessionId GONE = new SessionId("gonegonegonegone");
    private static final UserId ADA = new UserId("ada");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path temp;

    private final Set<SessionId> live = ConcurrentHashMap.newKeySet();
    private final AtomicInteger version = new AtomicInteger();
    private final AtomicInteger leases = new AtomicInteger();
    private final AtomicInteger admissionChecks = new AtomicInteger();
    private final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final EventLoop loop = group.next();
    private ClusterKeyFixture lab;
    private EchoWorkload backend;
    private ClusterTrust owner;

    @BeforeEach
    void open() throws IOException {
        lab = new ClusterKeyFixture(temp);
        backend = lab.closeLater(new EchoWorkload());
        owner = lab.node("owner", Set.of(Role.AGENT));
        live.add(ADA_SESSION);
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void forwards_bytes_in_both_directions_after_the_preface() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        SessionStreamClient client = openStream(server, ADA, ADA_SESSION);
        client.send("hello");
        assertThat(client.read(5)).isEqualTo("hello");
        assertThat(server.counts().opened()).isEqualTo(1);
        client.channel().close().await();
        Await.until("the lease of the connection is closed", () -> leases.get() == 0);
        Await.until("no stream is left", () -> server.counts().streams() == 0);
    }

    @Test
    void each_direction_closes_independently() throws Exception {
        SessionStreamClient client = openStream(openServer(PeerServerLimits.DEFAULT), ADA, ADA_SESSION);
        client.send("last words");
        StreamSocketAdapter.endOutput(client.channel());
        assertThat(client.read(10)).isEqualTo("last words");
        assertThat(client.closed().get(20, TimeUnit.SECONDS))
                .as("the echo ends when its input ends")
                .isTrue();
    }

    @Test
    void open_streams_stay_on_the_old_server_and_new_streams_go_to_its_successor() throws Exception {
        PeerServer left = openServer(PeerServerLimits.DEFAULT);
        RemoteConnections gateway = new RemoteConnections(
                loop, EpollSocketChannel.class, lab.node("gateway", ClusterKeyFixture.BOTH_ROLES));
        SessionStreamClient before = SessionStreamClient.open(loop, gateway, left.address(), ADA, ADA_SESSION);
        OptionalInt socket = OptionalInt.of(
                SocketDescriptors.duplicate(left.listener().orElseThrow()).getFirst());
        InetSocketAddress address = left.address();
        left.leave();
        Await.until("the gateway is told", () -> RemoteConnections.isPeerDraining(before.channel()));
        PeerServer next = lab.closeLater(new PeerServer(
                address,
                PeerServerLimits.DEFAULT,
                owner,
                this::admit,
                views,
                _ -> Optional.empty(),
                Optional.empty(),
                socket));
        SessionStreamClient after = SessionStreamClient.open(loop, gateway, address, ADA, ADA_SESSION);
        for (SessionStreamClient each : List.of(before, after)) {
            each.send("hello");
            assertThat(each.read(5)).isEqualTo("hello");
        }
        assertThat(left.sessionStreams()).isEqualTo(1);
        assertThat(next.sessionStreams()).isEqualTo(1);
    }

    @Test
    void a_running_request_gets_more_than_a_second_to_finish_when_the_server_closes() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        SessionStreamClient request = SessionStreamClient.open(
                loop,
                new RemoteConnections(
                        loop, EpollSocketChannel.class, lab.node("gateway", ClusterKeyFixture.BOTH_ROLES)),
                server.address(),
                new SessionStreamHeader(ADA_SESSION, ADA, Traffic.HTTP));
        Thread closing = Thread.ofPlatform().start(server::close);
        assertThat(closing.join(Duration.ofMillis(1300))).as("closed").isFalse();
        request.send("late");
        assertThat(request.read(4)).isEqualTo("late");
        request.channel().close();
        closing.join();
    }

    @Test
    void rejects_connections_to_foreign_unknown_and_ended_sessions() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        assertThat(rejectionStatus(server, new UserId("ben"), ADA_SESSION)).isEqualTo(SessionStreamStatus.ABSENT);
        assertThat(rejectionStatus(server, ADA, new SessionId("nobodynobodynobo")))
                .isEqualTo(SessionStreamStatus.ABSENT);
        assertThat(rejectionStatus(server, ADA, GONE)).isEqualTo(SessionStreamStatus.GONE);
        assertThat(server.counts().rejections(RejectionReason.ADMISSION)).isEqualTo(3);
        assertThat(backend.connections()).as("the workload saw nothing").isZero();
    }

    @Test
    void checks_access_for_every_new_connection() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        openStream(server, ADA, ADA_SESSION);
        live.remove(ADA_SESSION);
        assertThat(rejectionStatus(server, ADA, ADA_SESSION)).isEqualTo(SessionStreamStatus.ABSENT);
        assertThat(admissionChecks).hasValue(2);
    }

    @Test
    void closes_an_open_connection_when_access_is_revoked() throws Exception {
        SessionStreamClient client = openStream(openServer(PeerServerLimits.DEFAULT), ADA, ADA_SESSION);
        live.remove(ADA_SESSION);
        version.incrementAndGet();
        assertThat(client.closed().get(20, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000",
                "0001" + "7b",
                "0401",
                "ffff",
                "0002" + "6e6f",
                "0002" + "7b7d",
                "0004" + "6e756c6c",
            })
    void rejects_a_malformed_preface_and_keeps_serving(String hex) throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        assertThat(sendRawPreface(server, HexFormat.of().parseHex(hex))).isEqualTo(SessionStreamStatus.BAD.code());
        assertThat(server.counts().rejections(RejectionReason.PREFACE)).isEqualTo(1);
        assertThat(admissionChecks).as("the agent isn't asked").hasValue(0);
        openStream(server, ADA, ADA_SESSION);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"session\":\"adaadaadaadaadaa\",\"user\":\"ada\"}",
                "{\"session\":\"adaadaadaadaadaa\",\"user\":\"ada\",\"kind\":\"smtp\"}",
                "{\"session\":\"../../etc/passwd\",\"user\":\"ada\",\"kind\":\"http\"}",
                "{\"session\":\"adaadaadaadaadaa\",\"user\":\"a;id\",\"kind\":\"http\"}",
                "{\"session\":\"adaadaadaadaadaa\",\"user\":\"ada\",\"kind\":\"http\",\"host\":\"10.0.0.1\"}",
                "{\"session\":\"adaadaadaadaadaa\",\"session\":\"benbenbenbenbenb\",\"user\":\"ada\",\"kind\":\"http\"}"
            })
    void a_preface_must_contain_exactly_a_valid_session_user_and_kind(String json) throws Exception {
        byte[] bytes = json.getBytes(UTF_8);
        ByteBuf preface = Unpooled.buffer().writeShort(bytes.length).writeBytes(bytes);
        byte[] whole = new byte[preface.readableBytes()];
        preface.readBytes(whole);
        assertThat(sendRawPreface(openServer(PeerServerLimits.DEFAULT), whole))
                .isEqualTo(SessionStreamStatus.BAD.code());
    }

    @Test
    @Tag("slow")
    void rejects_a_valid_but_oversized_preface() throws Exception {
        String json = "{\"session\":\"adaadaadaadaadaa\",\"user\":\"ada\",\"kind\":\"http\"}";
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        for (int length : new int[] {SessionStreamHeader.MAX_JSON_BYTES, SessionStreamHeader.MAX_JSON_BYTES + 1}) {
            byte[] bytes = (json + " ".repeat(length - json.length())).getBytes(UTF_8);
            ByteBuf preface = Unpooled.buffer().writeShort(length).writeBytes(bytes);
            byte[] whole = new byte[preface.readableBytes()];
            preface.readBytes(whole);
            SessionStreamStatus expected =
                    length > SessionStreamHeader.MAX_JSON_BYTES ? SessionStreamStatus.BAD : SessionStreamStatus.OPEN;
            assertThat(sendRawPreface(server, whole)).isEqualTo(expected.code());
        }
    }

    @Test
    void disconnects_a_client_that_sends_the_preface_too_slowly() throws Exception {
        PeerServer server = openServer(limits(100, 8, 8, Duration.ofMillis(100)));
        assertThat(sendRawPreface(server, new byte[] {0})).isEqualTo(SessionStreamStatus.BAD.code());
    }

    @Test
    @Tag("slow")
    void rejects_clients_that_do_not_use_tls() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        for (String bytes :
                List.of("GET / HTTP/1.1\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "\0\0\0\0", "SSH-2.0-x\r\n"))
            try (Socket socket =
                    new Socket(server.address().getAddress(), server.address().getPort())) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream().write(bytes.getBytes(UTF_8));
                byte[] answer = socket.getInputStream().readAllBytes();
                assertThat(answer).as("an alert at most").hasSizeLessThan(10);
            } catch (IOException reset) {
                // A reset is as acceptable as a normal close.
            }
        Await.until("each is counted", () -> server.counts().rejections(RejectionReason.HANDSHAKE) == 4);
        openStream(server, ADA, ADA_SESSION);
    }

    @Test
    void a_node_of_another_cluster_is_refused() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        try (ClusterKeyFixture elsewhere = new ClusterKeyFixture(temp.resolve("elsewhere"))) {
            assertThatThrownBy(() -> openStream(
                            server, elsewhere.node("stranger", ClusterKeyFixture.BOTH_ROLES), ADA, ADA_SESSION))
                    .isInstanceOf(CompletionException.class);
        }
        Await.until("it is counted", () -> server.counts().rejections(RejectionReason.HANDSHAKE) == 1);
        assertThat(admissionChecks).hasValue(0);
    }

    @Test
    void disconnects_a_peer_without_a_supported_protocol() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        ClusterTrust gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
        for (List<String> spoken : List.of(List.<String>of(), List.of("h2"), List.of("carrel-session/2")))
            try (SSLSocket socket = dial(server, gateway)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setApplicationProtocols(spoken.toArray(String[]::new));
                socket.setSSLParameters(parameters);
                socket.startHandshake();
                assertThat(socket.getInputStream().read()).isNegative();
            } catch (IOException refused) {
                // The server may reject the peer during the handshake.
            }
        Await.until("none is left", () -> server.counts().connections() == 0);
    }

    @Test
    void garbage_instead_of_frames_ends_one_connection_and_no_other() throws Exception {
        PeerServer server = openServer(PeerServerLimits.DEFAULT);
        SessionStreamClient client = openStream(server, ADA, ADA_SESSION);
        ClusterTrust gateway = lab.node("broken", ClusterKeyFixture.BOTH_ROLES);
        try (SSLSocket socket = dial(server, gateway)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {PeerProtocol.SESSION.alpn()});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            socket.getOutputStream().write("not a preface of HTTP/2, certainly not".getBytes(UTF_8));
            socket.getInputStream().readAllBytes();
        } catch (IOException reset) {
            // A reset is as acceptable as a normal close.
        }
        client.send("still here");
        assertThat(client.read(10)).isEqualTo("still here");
    }

    @Test
    void limits_pending_handshakes_and_connections_per_peer() throws Exception {
        PeerServer server = openServer(limits(100, 1, 2, Duration.ofSeconds(5)));
        List<Socket> idle = new ArrayList<>();
        for (int i = 0; i < 3; i++)
            idle.add(new Socket(server.address().getAddress(), server.address().getPort()));
        Await.until("the third is turned away", () -> server.counts().rejections(RejectionReason.HANDSHAKES) == 1);
        for (Socket socket : idle) socket.close();
        Await.until("their places are free", () -> server.counts().connections() == 0);
        ClusterTrust gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
        openStream(server, gateway, ADA, ADA_SESSION);
        assertThatThrownBy(() -> openStream(server, gateway, ADA, ADA_SESSION)).isInstanceOf(CompletionException.class);
        assertThat(server.counts().rejections(RejectionReason.CROWDED)).isEqualTo(1);
    }

    @Test
    void reports_an_unreachable_peer() {
        ClusterTrust gateway = owner;
        assertThatThrownBy(() -> connect(new InetSocketAddress("127.0.0.1", 1), gateway, ADA, ADA_SESSION))
                .hasRootCauseMessage(
                        "could not connect to the node at /127.0.0.1:1: finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:1");
    }

    private PeerServer openServer(PeerServerLimits limits) throws IOException {
        return lab.openPeerServer(owner, limits, this::admit, views, _ -> Optional.empty());
    }

    private static PeerServerLimits limits(int connections, int perPeer, int handshakes, Duration preface) {
        return new PeerServerLimits(connections, perPeer, handshakes, 1_000, preface, Duration.ofSeconds(5), 1 << 20);
    }

    private Verdict admit(AccessRequest accessRequest) {
        admissionChecks.incrementAndGet();
        if (accessRequest.session().equals(GONE)) return new Verdict.Gone(new End.Stopped("ada"));
        if (!live.contains(accessRequest.session())
                || !accessRequest.by().user().equals(ADA)) return new Verdict.Absent();
        leases.incrementAndGet();
        return new Verdict.Open(backend.endpoint(), ProxyRules.PLAIN, List.of(), new Lease() {
            @Override
            public void recordInput(long bytes) {}

            @Override
            public void connections(int change) {}

            @Override
            public boolean stillAllowed() {
                return live.contains(accessRequest.session());
            }

            @Override
            public void close() {
                leases.decrementAndGet();
            }
        });
    }

    private final Views views = new Views() {
        @Override
        public View current() {
            return new View(version.get(), Map.of(), Map.of(), List.of());
        }

        @Override
        public Feed<View> follow() {
            throw new UnsupportedOperationException();
        }
    };

    private SessionStreamClient openStream(PeerServer server, UserId user, SessionId session) throws Exception {
        return openStream(server, lab.node("gateway", ClusterKeyFixture.BOTH_ROLES), user, session);
    }

    private SessionStreamClient openStream(PeerServer server, ClusterTrust gateway, UserId user, SessionId session)
            throws Exception {
        return connect(server.address(), gateway, user, session);
    }

    private SessionStreamClient connect(
            InetSocketAddress address, ClusterTrust gateway, UserId user, SessionId session) {
        return SessionStreamClient.open(loop, address, gateway, user, session);
    }

    private SessionStreamStatus rejectionStatus(PeerServer server, UserId user, SessionId session) {
        try {
            openStream(server, user, session);
            throw new AssertionError("let in");
        } catch (Exception refused) {
            return ((StreamRefusedException) refused.getCause()).status();
        }
    }

    /// Sends the given bytes as a preface and returns the status byte of the response.
    private int sendRawPreface(PeerServer server, byte[] preface) throws Exception {
        PeerTls peerTls = PeerTls.client(
                lab.node("raw", ClusterKeyFixture.BOTH_ROLES).mutual(Set.of(Role.AGENT)), PeerProtocol.SESSION);
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        loop.execute(() -> new PeerConnection(
                        loop, EpollSocketChannel.class, peerTls, PeerProtocol.SESSION, server.address())
                .open(Role.ALL, new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline().addLast(new StreamSocketAdapter(), new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object message) {
                                ByteBuf in = (ByteBuf) message;
                                answer.complete((int) in.readUnsignedByte());
                                in.release();
                            }

                            @Override
                            public void channelInactive(ChannelHandlerContext context) {
                                answer.completeExceptionally(new IOException("closed without an answer"));
                            }
                        });
                    }
                })
                .addListener((Future<Channel> done) -> {
                    if (!done.isSuccess()) answer.completeExceptionally(done.cause());
                    else {
                        done.getNow()
                                .write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers()
                                        .method("CONNECT")
                                        .authority("session")));
                        done.getNow().writeAndFlush(Unpooled.wrappedBuffer(preface));
                    }
                }));
        return answer.get(20, TimeUnit.SECONDS);
    }

    private static SSLSocket dial(PeerServer server, ClusterTrust node) throws IOException {
        SSLSocket socket = (SSLSocket) node.mutual(Set.of(Role.AGENT))
                .context()
                .getSocketFactory()
                .createSocket(server.address().getAddress(), server.address().getPort());
        socket.setSoTimeout(20_000);
        return socket;
    }
}
