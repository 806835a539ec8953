package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Threads;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.machine.Endpoint;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.session.access.SessionRoute;
import org.carrel.session.access.SocketOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles a stream from another node to a local session. The handler reads the header, has the agent authorize the
/// request, and connects to the workload. It then sends the status `OPEN` and relays bytes. If a step fails, it sends
/// an error status and ends the stream.
///
/// A stream can instead ask to be notified of free capacity. Its status is then sent when the workload may have room.
final class SessionStream extends ChannelInboundHandlerAdapter {
    /// Only gateways may open session streams, because only gateways act on behalf of users.
    static final Set<Role> ALLOWED_ROLES = Set.of(Role.GATEWAY);

    private static final Logger log = LoggerFactory.getLogger(SessionStream.class);

    private final PeerServer server;
    private final Peer peer;
    private final Deque<ByteBuf> pendingData = new ArrayDeque<>();
    private @Nullable ByteBuf headerBuffer;
    private @Nullable ScheduledFuture<?> headerTimeout;
    private boolean headerReceived;
    private boolean closed;
    private boolean spliced;
    private volatile @Nullable Channel stream;
    private volatile @Nullable Lease lease;
    private volatile boolean http;
    /// The `System.nanoTime` at which data last arrived from the gateway.
    private volatile long lastReadNanos;
    private boolean lastCheckFailed;

    SessionStream(PeerServer server, Peer peer) {
        this.server = server;
        this.peer = peer;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        stream = context.channel();
        headerTimeout = context.channel()
                .eventLoop()
                .schedule(
                        () -> refuse(context, SessionStreamStatus.BAD, RejectionReason.PREFACE),
                        server.limits.headerTimeout().toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        lastReadNanos = System.nanoTime();
        if (spliced) {
            context.fireChannelRead(message);
            return;
        }
        ByteBuf in = (ByteBuf) message;
        if (closed) {
            in.release();
            return;
        }
        if (headerReceived) {
            // Buffer the data that arrives before the response. The stream's flow-control window limits the amount.
            pendingData.add(in);
            return;
        }
        headerBuffer = headerBuffer == null ? in : concat(context, headerBuffer, in);
        try {
            Optional<SessionStreamHeader> header = SessionStreamHeader.read(headerBuffer);
            header.ifPresent(whole -> authorize(context, whole));
        } catch (IOException invalid) {
            log.info("rejected an invalid stream header peer={} reason=\"{}\"", peer.node(), invalid.getMessage());
            refuse(context, SessionStreamStatus.BAD, RejectionReason.PREFACE);
        }
    }

    /// Copies both buffers into one, because a header may arrive byte by byte.
    private static ByteBuf concat(ChannelHandlerContext context, ByteBuf first, ByteBuf second) {
        ByteBuf both = context.alloc().buffer(first.readableBytes() + second.readableBytes());
        both.writeBytes(first).writeBytes(second);
        first.release();
        second.release();
        return both;
    }

    private void authorize(ChannelHandlerContext context, SessionStreamHeader header) {
        if (server.guard
                .checkRoles(peer, PeerProtocol.SESSION.alpn(), ALLOWED_ROLES)
                .isPresent()) {
            refuse(context, SessionStreamStatus.ROLE);
            return;
        }
        headerReceived = true;
        http = header.kind() == Traffic.HTTP;
        if (headerTimeout != null) headerTimeout.cancel(false);
        context.channel().config().setAutoRead(false);
        Threads.start("door-admit", () -> {
            try {
                Verdict verdict = server.admission.admit(header.request());
                switch (verdict) {
                    case Verdict.Open open -> onAuthorized(context, header, open);
                    case Verdict.NotYet notYet -> refuseOnLoop(context, SessionStreamStatus.NOT_YET);
                    case Verdict.Gone gone -> refuseOnLoop(context, SessionStreamStatus.GONE);
                    case Verdict.Absent _, Verdict.Booting _ -> refuseOnLoop(context, SessionStreamStatus.ABSENT);
                    case Verdict.Unreachable elsewhere -> refuseOnLoop(context, SessionStreamStatus.ABSENT);
                }
            } catch (RuntimeException broken) {
                log.error(
                        "could not check whether access to the session is allowed session={} peer={}",
                        header.session(),
                        peer.node(),
                        broken);
                refuseOnLoop(context, SessionStreamStatus.BROKEN);
            }
        });
    }

    private void refuseOnLoop(ChannelHandlerContext context, SessionStreamStatus status) {
        onLoop(context, () -> refuse(context, status, RejectionReason.ADMISSION));
    }

    /// Looks up which system user should own the session's socket, and then connects. The lookup accesses files, so
    /// it must not run on an event loop.
    private void onAuthorized(ChannelHandlerContext context, SessionStreamHeader header, Verdict.Open open) {
        if (!(open.carrier() instanceof SessionRoute.Local(Endpoint endpoint))) {
            // A node never forwards a stream to a third node.
            open.lease().close();
            refuseOnLoop(context, SessionStreamStatus.ABSENT);
            return;
        }
        try {
            Optional<SocketOwner> owner = SocketOwner.of(endpoint);
            if (!onLoop(context, () -> connect(context, header, open, endpoint, owner)))
                open.lease().close();
        } catch (IOException gone) {
            open.lease().close();
            onLoop(context, () -> refuse(context, SessionStreamStatus.SILENT, RejectionReason.WORKLOAD));
        }
    }

    private void connect(
            ChannelHandlerContext context,
            SessionStreamHeader header,
            Verdict.Open open,
            Endpoint endpoint,
            Optional<SocketOwner> owner) {
        lease = open.lease();
        if (closed) {
            open.lease().close();
            return;
        }
        server.track(this);
        if (header.waited().isPresent()) {
            awaitCapacity(context, open, endpoint, header.waited().get());
            return;
        }
        // Use this connection's event loop, which may belong to the gateway.
        boolean epoll = context.channel().parent() instanceof EpollSocketChannel;
        new WorkloadConnector(
                        epoll,
                        context.channel().eventLoop(),
                        endpoint,
                        owner,
                        open.greeting(),
                        server.connectionLimiters,
                        server.limits.connectTimeout())
                .dial(new WorkloadConnector.Callback() {
                    @Override
                    public void onConnected(Channel workload, ByteBuf greeting) {
                        if (closed) {
                            greeting.release();
                            workload.close();
                        } else {
                            header.client()
                                    .ifPresent(it ->
                                            server.connectionLimiters.clients().track(workload, it));
                            splice(context, workload, greeting);
                        }
                    }

                    @Override
                    public void onFull() {
                        refuse(context, SessionStreamStatus.FULL, RejectionReason.WORKLOAD);
                    }

                    @Override
                    public void onWrongOwner(String actualOwner) {
                        log.warn(
                                "refused to connect to a session's socket because"
                                        + " another user owns the socket session={} peer=\"{}\"",
                                header.session(),
                                actualOwner);
                        refuse(context, SessionStreamStatus.FOREIGN, RejectionReason.WORKLOAD);
                    }

                    @Override
                    public void onFailure(Throwable cause) {
                        refuse(context, SessionStreamStatus.SILENT, RejectionReason.WORKLOAD);
                    }
                });
    }

    private void awaitCapacity(ChannelHandlerContext context, Verdict.Open open, Endpoint endpoint, Duration waited) {
        Runnable callback = () -> {
            if (!closed) refuse(context, SessionStreamStatus.ROOM);
        };
        if (open.greeting().isEmpty()) {
            callback.run();
            return;
        }
        ConnectionLimiters.Waiter waiter =
                new ConnectionLimiters.Waiter(context.channel().eventLoop(), callback);
        context.channel().closeFuture().addListener(_ -> server.connectionLimiters.removeWaiter(endpoint, waiter));
        server.connectionLimiters.addWaiter(
                endpoint, waiter, waited, open.greeting().get().connections());
    }

    private void splice(ChannelHandlerContext context, Channel workload, ByteBuf greeting) {
        spliced = true;
        Channel channel = context.channel();
        server.counts.opened.increment();
        channel.write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("200")));
        channel.write(status(SessionStreamStatus.OPEN));
        channel.writeAndFlush(greeting);
        StreamSocketAdapter.allowHalfClosure(channel);
        StreamSocketAdapter.allowHalfClosure(workload);
        EarlyResponse.allowOn(workload);
        if (headerBuffer != null) pendingData.addFirst(headerBuffer);
        headerBuffer = null;
        channel.pipeline().addLast(new ChannelRelay(workload));
        workload.pipeline().addLast(new ChannelRelay(channel));
        while (!pendingData.isEmpty()) workload.write(pendingData.poll());
        workload.flush();
        channel.config().setAutoRead(true);
        workload.config().setAutoRead(true);
    }

    private void refuse(ChannelHandlerContext context, SessionStreamStatus status, RejectionReason reason) {
        if (closed || spliced) return;
        server.counts.countRejection(reason);
        refuse(context, status);
    }

    private void refuse(ChannelHandlerContext context, SessionStreamStatus status) {
        closed = true;
        if (headerTimeout != null) headerTimeout.cancel(false);
        releaseBuffers();
        Channel channel = context.channel();
        channel.write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("200")));
        channel.writeAndFlush(status(status)).addListener(_ -> StreamSocketAdapter.endOutput(channel));
        // The peer should close the stream after reading the status. Close it after a second in case the peer does not.
        channel.eventLoop().schedule(() -> channel.close(), 1, TimeUnit.SECONDS);
    }

    /// Releases the buffered data that will not be delivered.
    private void releaseBuffers() {
        if (headerBuffer != null) headerBuffer.release();
        headerBuffer = null;
        while (!pendingData.isEmpty()) pendingData.poll().release();
    }

    private static ByteBuf status(SessionStreamStatus status) {
        return Unpooled.wrappedBuffer(new byte[] {(byte) status.code()});
    }

    /// Returns whether this is an HTTP stream that received data within the given time. A stream that has been
    /// quiet for longer is assumed to carry a long poll or a streaming response.
    boolean hasRequestWithin(Duration last) {
        return http && System.nanoTime() - lastReadNanos < last.toNanos();
    }

    /// Checks that the user may still access the session. The peer server calls this method every second. The
    /// stream is closed only after two failed checks in a row, so that a stopping session can finish short
    /// responses.
    /// @param due whether the permissions may have changed
    void recheckAccess(boolean due) {
        Lease held = lease;
        Channel channel = stream;
        if (held == null || channel == null || !(due || lastCheckFailed)) return;
        if (held.stillAllowed()) lastCheckFailed = false;
        else if (lastCheckFailed) channel.eventLoop().execute(channel::close);
        else lastCheckFailed = true;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed = true;
        if (headerTimeout != null) headerTimeout.cancel(false);
        releaseBuffers();
        server.open.remove(this);
        Lease held = lease;
        if (held != null) held.close();
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    private static boolean onLoop(ChannelHandlerContext context, Runnable task) {
        try {
            context.channel().eventLoop().execute(task);
            return true;
        } catch (RejectedExecutionException closing) {
            return false;
        }
    }
}
