package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.Optional;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.Relay;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.BodyFraming;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.HeadEndFinder;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.gateway.io.PendingBytes;
import org.carrel.gateway.io.SpliceAwareAllocator;
import org.carrel.gateway.io.SpliceAwareAllocator.Size;
import org.carrel.gateway.io.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection to a session's app. The connection reads one response for each request, and streams the response body
/// to the client. The connection and its clients share one event loop.
public final class UpstreamConnection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(UpstreamConnection.class);
    /// The size limit for copying a response body into the buffer of the response head. Copying saves one write
    /// when the head and the body arrive together.
    private static final int MAX_COPIED_BODY_BYTES = 8 * 1024;

    /// The owner of a session's connections.
    interface Owner {
        SessionId session();

        void disconnected(UpstreamConnection gone);
    }

    /// Receives the response to the current request.
    interface ResponseListener {
        GatewayClient client();

        ProxiedRequest proxiedRequest();

        /// Returns the rewriter for the response head.
        ResponseRewrite responseRewrite();

        /// Called whenever part of the response arrives.
        void onResponseProgress();

        byte[] toolbarScriptTag();

        /// Lets the listener take over the final response. The connection then writes nothing to the client.
        /// @return the receiver of the body, or empty if the connection must stream the response
        Optional<? extends ChunkTracker.Sink> intercept(RawResponse response);

        /// Called when the head of the final response has been read, before it is written to the client.
        void onResponseHead(RawResponse response);

        /// Called when the response is complete.
        /// @param isFramed whether the response had explicit framing, which lets the client's connection stay
        ///     open
        /// @param reusable whether the connection to the app can be used for another request
        void onResponseComplete(boolean isFramed, boolean reusable);

        /// Called when the app switches to another protocol.
        /// @return false if the client did not request the switch
        boolean onProtocolSwitch(RawResponse response) throws BadMessageException;

        void upstreamWritable();

        /// Called when the connection closes before the response is complete.
        /// @param headStarted whether part of the response head had arrived
        void upstreamClosed(boolean headStarted);

        /// Called when the response is not valid HTTP.
        void onInvalidResponse(Message reason);
    }

    private final EventLoopContext loop;
    private final Owner owner;
    private final HeadEndFinder headEnd;
    private final SpliceAwareAllocator reads = new SpliceAwareAllocator();
    private @Nullable Channel channel;
    private @Nullable ByteBuf pending;
    private @Nullable ResponseListener listener;
    private @Nullable Relay relay;
    private @Nullable BodyFraming body;
    private @Nullable ToolbarInjector filter;
    private ChunkTracker.@Nullable Sink interceptor;
    private @Nullable GatewayClient unflushed;
    private boolean reusable;
    private long idleSince;

    public UpstreamConnection(EventLoopContext loop, Owner owner) {
        this.loop = loop;
        this.owner = owner;
        this.headEnd = new HeadEndFinder(loop.parts.limits.sizes().headBytes());
    }

    Channel channel() {
        if (channel == null)
            throw new IllegalStateException("internal error: the connection to the session is not open yet");
        return channel;
    }

    long idleSince() {
        return idleSince;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        channel = context.channel();
        if (channel instanceof UnixChannel) channel.config().setRecvByteBufAllocator(reads);
    }

    void start(ResponseListener newListener) {
        listener = newListener;
        body = null;
        headEnd.reset();
        reads.setNextSize(Size.HEAD);
    }

    /// Ends the current request, whether or not it succeeded.
    void end() {
        listener = null;
        body = null;
        filter = null;
        interceptor = null;
        idleSince = loop.now;
    }

    public void switchToRelay(Relay newRelay) {
        listener = null;
        relay = newRelay;
        reads.setNextSize(Size.DEFAULT);
    }

    void close() {
        if (channel != null) channel.close();
    }

    public void keepReading(boolean on) {
        Channel open = channel();
        if (open.config().isAutoRead() != on && open.isActive()) open.config().setAutoRead(on);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (relay != null) {
            relay.fromUpstream(in);
            return;
        }
        if (listener == null) {
            // Close the connection, so that this unsolicited data is not mistaken for the next response.
            in.release();
            context.close();
            return;
        }
        listener.onResponseProgress();
        pending = PendingBytes.join(context.alloc(), pending, in);
        try {
            advance();
        } catch (BadMessageException refused) {
            dropPending();
            ResponseListener broken = listener;
            context.close();
            if (broken != null)
                broken.onInvalidResponse(Message.of(
                        "proxy.invalid-response", "The app's response is not valid HTTP: {detail}.", refused.reason()));
        }
    }

    private void advance() throws BadMessageException {
        while (pending != null && listener != null && pending.isReadable()) {
            boolean moved = body == null ? readHead(pending, listener) : readBody(pending, listener, body);
            if (!moved) break;
        }
        if (pending != null && !pending.isReadable()) dropPending();
    }

    private boolean readHead(ByteBuf in, ResponseListener listener) throws BadMessageException {
        int length = headEnd.find(in);
        if (length < 0) return false;
        headEnd.reset();
        byte[] head = loop.headArray(length);
        in.readBytes(head, 0, length);
        RawResponse response = loop.response;
        response.parse(head, length);
        GatewayClient client = listener.client();
        if (response.isInterim()) {
            if (listener.proxiedRequest().http11()) {
                listener.responseRewrite().writeInterim(response, loop.out);
                client.write(loop.copyOutput(client.alloc(), 0));
                unflushed = client;
            }
            return true;
        }
        if (response.status() == 101) {
            switchProtocols(response, listener);
            return false;
        }
        startResponse(response, listener, in);
        return true;
    }

    private void startResponse(RawResponse response, ResponseListener listener, ByteBuf in) throws BadMessageException {
        GatewayClient client = listener.client();
        BodyFraming follows = response.body(listener.proxiedRequest().head());
        if (follows.isChunked() && !listener.proxiedRequest().http11())
            throw new BadMessageException(400, "chunked encoding is not allowed in a response to an HTTP/1.0 request");
        reusable = response.keepsAlive()
                && !follows.endsWithClose()
                && !listener.proxiedRequest().isUpgrade();
        body = follows;
        reads.setNextSize(Size.DEFAULT);
        interceptor = listener.intercept(response).orElse(null);
        if (interceptor != null) {
            keepReading(true);
            return;
        }
        listener.onResponseHead(response);
        boolean close = client.isLastRequest()
                || follows.endsWithClose()
                || !client.isBodyRead()
                || listener.proxiedRequest().isUpgrade();
        if (listener.proxiedRequest().document() && response.isPlainHtml() && !follows.isDone()) {
            filter = new ToolbarInjector(listener.toolbarScriptTag(), response, follows, close, loop.now);
            return;
        }
        listener.responseRewrite().write(response, close, 0, loop.out);
        int here = in.readableBytes();
        boolean copied = !follows.isDone() && here > 0 && here <= MAX_COPIED_BODY_BYTES;
        ByteBuf out = loop.copyOutput(client.alloc(), copied ? here : 0);
        if (copied) {
            int taken = follows.take(in, ChunkTracker.Sink.NONE);
            out.writeBytes(in, taken);
        }
        client.write(out);
        unflushed = client;
        if (follows.isDone()) finish(listener);
    }

    private boolean readBody(ByteBuf in, ResponseListener listener, BodyFraming present) throws BadMessageException {
        GatewayClient client = listener.client();
        if (interceptor != null) {
            in.skipBytes(present.take(in, interceptor));
        } else if (filter != null) {
            ByteBuf passed = filter.filter(in, listener.responseRewrite(), loop);
            if (passed.isReadable()) client.write(passed);
            else passed.release();
        } else {
            int taken = present.take(in, ChunkTracker.Sink.NONE);
            client.write(in.readRetainedSlice(taken));
            if (taken >= Transport.LARGE_PIECE) client.flush();
            splice(client, present);
        }
        unflushed = client;
        // If the client has disconnected, the flush may have ended the exchange.
        if (this.listener != listener) return false;
        if (present.isDone()) finish(listener);
        return true;
    }

    /// Splices a large response body, but leaves the last byte to an ordinary read. If the app sends more than the
    /// declared length, that read also picks up the excess data. The excess data must not be mistaken for the next
    /// response.
    private void splice(GatewayClient client, BodyFraming present) {
        long moved = present.skippableBytes() < Transport.LARGE_PIECE
                ? 0
                : client.splice(channel(), present.skippableBytes() - 1);
        present.skip(moved);
        reads.setNextSize(moved > 0 && present.skippableBytes() >= Transport.LARGE_PIECE ? Size.PEEK : Size.DEFAULT);
    }

    private void finish(ResponseListener listener) {
        boolean isFramed = body != null
                && !body.endsWithClose()
                && !listener.proxiedRequest().isUpgrade();
        boolean clean = pending == null || !pending.isReadable();
        dropPending();
        keepReading(true);
        listener.onResponseComplete(isFramed, reusable && clean && channel().isActive());
    }

    private void switchProtocols(RawResponse response, ResponseListener listener) throws BadMessageException {
        if (!listener.onProtocolSwitch(response))
            throw new BadMessageException(400, "the response switches to a protocol that the client did not request");
        ByteBuf early = pending;
        pending = null;
        if (early == null) return;
        if (early.isReadable() && relay != null) relay.fromUpstream(early);
        else early.release();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (relay != null) relay.upstreamReadComplete();
        if (unflushed != null) unflushed.flushLate();
        unflushed = null;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (relay != null) relay.upstreamWritable();
        else if (listener != null && context.channel().isWritable()) listener.upstreamWritable();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && relay != null) relay.upstreamFinished();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        owner.disconnected(this);
        boolean headStarted = pending != null && pending.isReadable();
        dropPending();
        Relay cut = relay;
        ResponseListener left = listener;
        BodyFraming present = body;
        relay = null;
        if (cut != null) cut.upstreamClosed();
        if (left == null) return;
        if (present != null && present.endsWithClose()) {
            if (filter != null) left.client().write(filter.finish(left.responseRewrite(), loop));
            left.onResponseComplete(false, false);
        } else left.upstreamClosed(headStarted);
    }

    /// Sends the part of a response that the toolbar filter has buffered for too long.
    void tick(long now) {
        if (filter == null || listener == null) return;
        GatewayClient client = listener.client();
        ByteBuf late = filter.tick(listener.responseRewrite(), loop);
        if (late.isReadable()) {
            client.write(late);
            client.flush();
        } else late.release();
    }

    private void dropPending() {
        if (pending != null) pending.release();
        pending = null;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // A connection reset between two socket operations is reported as "not connected".
        if (!(cause instanceof IOException || cause instanceof NotYetConnectedException))
            log.error("the connection to the session failed session={}", owner.session(), cause);
        context.close();
    }
}
