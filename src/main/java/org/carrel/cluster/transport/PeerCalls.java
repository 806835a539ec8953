package org.carrel.cluster.transport;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.json.Json;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;

/// Calls other nodes' agents, by `carrel-api/1`: one connection for each door, kept. Blocking; any thread but an event
/// loop's.
public final class PeerCalls implements AutoCloseable {
    private static final int ANSWER_MOST = 16 << 20;
    /// A Carrel takes less, also on a machine that is busy.
    private static final Duration START = Duration.ofSeconds(30);
    private static final Duration AGAIN = Duration.ofMillis(100);

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final Class<? extends Channel> sockets;
    private final PeerTls peerTls;
    private final Map<SocketAddress, PeerConnection> byDoor = new HashMap<>();
    private final Outages outages;
    private final ReachabilityLog reachability = new ReachabilityLog(System::nanoTime);

    public PeerCalls(Trust trust) {
        this(trust, START);
    }

    /// @param start how long a Carrel that is started anew is waited for
    public PeerCalls(Trust trust, Duration start) {
        this.outages = new Outages(start, System::nanoTime);
        boolean epoll = Epoll.isAvailable();
        group = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("door-calls", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        loop = group.next();
        sockets = epoll ? EpollSocketChannel.class : NioSocketChannel.class;
        peerTls = PeerTls.client(trust.mutual(Role.ALL), Protocol.API);
    }

    /// The same, but where a Carrel is just being started anew it is waited for, and asked again: what is asked does no
    /// harm twice.
    /// @param patience of each try
    /// @throws Unavailable when none has been there for as long as a start takes
    public <T> T callAgain(
            SocketAddress door, String path, Set<Role> answers, Object words, Class<T> type, Duration patience)
            throws IOException, InterruptedException {
        while (true)
            try {
                return call(door, path, answers, words, type, patience);
            } catch (Unavailable nobody) {
                if (!outages.isShort(door)) throw nobody;
                Thread.sleep(AGAIN);
            }
    }

    /// @param answers  who answers has one of these roles in its certificate, or isn't believed
    /// @param patience until the whole answer is there
    /// @throws IOException when the door can't be entered, or its answer isn't what it should be
    public <T> T call(
            SocketAddress door, String path, Set<Role> answers, Object words, Class<T> type, Duration patience)
            throws IOException, InterruptedException {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        byte[] body = Json.bytes(words);
        try {
            loop.execute(() -> send(door, path, answers, body, answer));
            byte[] said = answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
            outages.answered(door);
            return Json.readAnswer(said, type);
        } catch (TimeoutException silent) {
            String why = "the node at " + door + " did not respond within " + patience;
            // where nobody was a moment ago, a Carrel is coming up: on a busy machine it answers later than it listens
            if (outages.isShort(door)) throw new Unavailable(why);
            throw new Unreachable(why, silent);
        } catch (RejectedExecutionException closing) {
            throw new IOException("closing", closing);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            if (cause instanceof OtherRole other) throw other;
            if (cause instanceof Unavailable nobody) {
                outages.unavailable(door);
                throw nobody;
            }
            if (cause instanceof Unreachable unreachable) throw unreachable;
            if (cause instanceof ErrorResponse error) throw error;
            throw new IOException(cause == null ? "failed" : String.valueOf(cause.getMessage()), failed);
        } finally {
            answer.cancel(false);
        }
    }

    /// Shared by all feeds that poll peers through these connections.
    public ReachabilityLog reachability() {
        return reachability;
    }

    /// Whether a Carrel is probably just being started anew there.
    public boolean isStarting(SocketAddress door) {
        return outages.isShort(door);
    }

    /// Keeps no connection for a door where nobody was.
    public void forget(SocketAddress door) {
        try {
            loop.execute(() -> {
                PeerConnection connection = byDoor.remove(door);
                if (connection != null) connection.close();
            });
        } catch (RejectedExecutionException closing) {
            // nothing is kept
        }
    }

    private void send(
            SocketAddress door, String path, Set<Role> answers, byte[] body, CompletableFuture<byte[]> answer) {
        byDoor.computeIfAbsent(door, it -> new PeerConnection(loop, sockets, peerTls, Protocol.API, it))
                .open(answers, new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline()
                                .addLast(
                                        new Http2StreamFrameToHttpObjectCodec(false),
                                        new HttpObjectAggregator(ANSWER_MOST),
                                        new Answered(answer));
                    }
                })
                .addListener((Future<Channel> opened) -> {
                    if (!opened.isSuccess()) {
                        answer.completeExceptionally(opened.cause());
                        return;
                    }
                    Channel stream = opened.getNow();
                    // nobody waits any more
                    answer.whenComplete((bytes, failed) -> stream.close());
                    DefaultFullHttpRequest request = new DefaultFullHttpRequest(
                            HttpVersion.HTTP_1_1, HttpMethod.POST, path, Unpooled.wrappedBuffer(body));
                    request.headers()
                            .set(HttpHeaderNames.HOST, "agent")
                            .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                            .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                            .set(HttpConversionUtil.ExtensionHeaderNames.SCHEME.text(), HttpScheme.HTTPS.name());
                    stream.writeAndFlush(request);
                });
    }

    private static final class Answered extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final CompletableFuture<byte[]> answer;

        Answered(CompletableFuture<byte[]> answer) {
            this.answer = answer;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            byte[] body = ByteBufUtil.getBytes(response.content());
            int status = response.status().code();
            if (status == 200) answer.complete(body);
            else
                answer.completeExceptionally(new ErrorResponse(
                        status, new String(body, 0, Math.min(body.length, 200), StandardCharsets.UTF_8)));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.completeExceptionally(new Unavailable("the connection closed before the node responded"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            answer.completeExceptionally(cause);
            context.close();
        }
    }

    @Override
    public void close() {
        loop.execute(() -> byDoor.values().forEach(PeerConnection::close));
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }
}
