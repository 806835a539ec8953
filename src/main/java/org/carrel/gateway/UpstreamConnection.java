package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.SparingReads.Size;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.Body;
import org.carrel.gateway.http1.ChunkTracker;
import org.carrel.gateway.http1.HeadEnd;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.http1.ResponseRewrite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection to a session's workload, on the event loop of the clients it serves: reads answers, one for each
/// request given to it, and passes their bodies on as they come.
final class UpstreamConnection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(UpstreamConnection.class);
    /// a body of at most this many bytes that came with its head is copied behind it: one write instead of two
    private static final int COPIED_BODY = 8 * 1024;

    /// Whose connections it is one of.
    interface Owner {
        SessionId session();

        void disconnected(UpstreamConnection gone);
    }

    /// Who waits for the answer to the present request.
    interface Asker {
        Client client();

        ProxiedRequest asked();

        /// how the head of the answer is written anew
        ResponseRewrite back();

        /// Some of the answer came.
        void moved();

        /// A head that begins the final answer was read and is about to be written to the client.
        void answerBegins(RawResponse answer);

        /// @param clear    the end of the answer was marked, so the client's connection can go on
        /// @param reusable this connection can carry another request
        void answered(boolean clear, boolean reusable);

        /// The workload agreed to another protocol.
        /// @return false when nobody had asked for one
        boolean switches(RawResponse answer) throws BadMessageException;

        void upstreamWritable();

        /// The connection ended before the answer did.
        /// @param begun the first lines of the answer
        void upstreamClosed(boolean begun);

        /// What came isn't HTTP.
        void upstreamBroke(String how);
    }

    private final Loop loop;
    private final Owner owner;
    private final HeadEnd headEnd;
    private final SparingReads reads = new SparingReads();
    private @Nullable Channel channel;
    private @Nullable ByteBuf pending;
    private @Nullable Asker asker;
    private @Nullable Relay relay;
    private @Nullable Body body;
    private @Nullable BarFilter filter;
    private @Nullable Client unflushed;
    private boolean reusable;
    private long idleSince;

    UpstreamConnection(Loop loop, Owner owner) {
        this.loop = loop;
        this.owner = owner;
        this.headEnd = new HeadEnd(loop.parts.limits.sizes().headBytes());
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

    void begin(Asker begun) {
        asker = begun;
        body = null;
        headEnd.reset();
        reads.next(Size.HEAD);
    }

    /// The present request is over, well or not.
    void end() {
        asker = null;
        body = null;
        filter = null;
        idleSince = loop.now;
    }

    void become(Relay begun) {
        asker = null;
        relay = begun;
        reads.next(Size.USUAL);
    }

    void close() {
        if (channel != null) channel.close();
    }

    void keepReading(boolean on) {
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
        if (asker == null) {
            // nobody asked: whatever this is, the next answer must not be mistaken
            in.release();
            context.close();
            return;
        }
        asker.moved();
        pending = Pending.join(context.alloc(), pending, in);
        try {
            advance();
        } catch (BadMessageException refused) {
            dropPending();
            Asker broken = asker;
            context.close();
            if (broken != null) broken.upstreamBroke("The app's response is not valid HTTP: " + refused.why() + ".");
        }
    }

    private void advance() throws BadMessageException {
        while (pending != null && asker != null && pending.isReadable()) {
            boolean moved = body == null ? readHead(pending, asker) : readBody(pending, asker, body);
            if (!moved) break;
        }
        if (pending != null && !pending.isReadable()) dropPending();
    }

    private boolean readHead(ByteBuf in, Asker asker) throws BadMessageException {
        int length = headEnd.find(in);
        if (length < 0) return false;
        headEnd.reset();
        byte[] head = loop.headArray(length);
        in.readBytes(head, 0, length);
        RawResponse answer = loop.response;
        answer.parse(head, length);
        Client client = asker.client();
        if (answer.isInterim()) {
            if (asker.asked().http11()) {
                asker.back().writeInterim(answer, loop.out);
                client.write(loop.takeOut(client.alloc(), 0));
                unflushed = client;
            }
            return true;
        }
        if (answer.status() == 101) {
            switchProtocols(answer, asker);
            return false;
        }
        begins(answer, asker, in);
        return true;
    }

    private void begins(RawResponse answer, Asker asker, ByteBuf in) throws BadMessageException {
        Client client = asker.client();
        Body follows = answer.body(asker.asked().head());
        if (follows.isChunked() && !asker.asked().http11())
            throw new BadMessageException(400, "chunked encoding is not allowed in a response to an HTTP/1.0 request");
        reusable = answer.keepsAlive()
                && !follows.endsWithClose()
                && !asker.asked().isUpgrade();
        body = follows;
        reads.next(Size.USUAL);
        asker.answerBegins(answer);
        boolean close = client.isLastRequest()
                || follows.endsWithClose()
                || !client.isBodyRead()
                || asker.asked().isUpgrade();
        if (asker.asked().document() && answer.isPlainHtml() && !follows.isDone()) {
            filter = new BarFilter(asker.asked().barLine(), answer, follows, close, loop.now);
            return;
        }
        asker.back().write(answer, close, 0, loop.out);
        int here = in.readableBytes();
        boolean copied = !follows.isDone() && here > 0 && here <= COPIED_BODY;
        ByteBuf out = loop.takeOut(client.alloc(), copied ? here : 0);
        if (copied) {
            int taken = follows.take(in, ChunkTracker.Sink.NONE);
            out.writeBytes(in, taken);
        }
        client.write(out);
        unflushed = client;
        if (follows.isDone()) finish(asker);
    }

    private boolean readBody(ByteBuf in, Asker asker, Body present) throws BadMessageException {
        Client client = asker.client();
        if (filter != null) {
            ByteBuf passed = filter.pass(in, asker.back(), loop);
            if (passed.isReadable()) client.write(passed);
            else passed.release();
        } else {
            int taken = present.take(in, ChunkTracker.Sink.NONE);
            client.write(in.readRetainedSlice(taken));
            if (taken >= Transport.LARGE_PIECE) client.flush();
            splice(client, present);
        }
        unflushed = client;
        // a flush can end everything: the client may have gone
        if (this.asker != asker) return false;
        if (present.isDone()) finish(asker);
        return true;
    }

    /// The last byte is read: with it comes what a workload sends beyond its length, which is not the next answer.
    private void splice(Client client, Body present) {
        long moved = present.unseen() < Transport.LARGE_PIECE ? 0 : client.splice(channel(), present.unseen() - 1);
        present.skip(moved);
        reads.next(moved > 0 && present.unseen() >= Transport.LARGE_PIECE ? Size.PEEK : Size.USUAL);
    }

    private void finish(Asker asker) {
        boolean clear = body != null && !body.endsWithClose() && !asker.asked().isUpgrade();
        boolean clean = pending == null || !pending.isReadable();
        dropPending();
        keepReading(true);
        asker.answered(clear, reusable && clean && channel().isActive());
    }

    private void switchProtocols(RawResponse answer, Asker asker) throws BadMessageException {
        if (!asker.switches(answer))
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
        else if (asker != null && context.channel().isWritable()) asker.upstreamWritable();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && relay != null) relay.upstreamFinished();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        owner.disconnected(this);
        boolean begun = pending != null && pending.isReadable();
        dropPending();
        Relay cut = relay;
        Asker left = asker;
        Body present = body;
        relay = null;
        if (cut != null) cut.upstreamClosed();
        if (left == null) return;
        if (present != null && present.endsWithClose()) {
            if (filter != null) left.client().write(filter.finish(left.back(), loop));
            left.answered(false, false);
        } else left.upstreamClosed(begun);
    }

    /// A held-back part of an answer must not wait for ever.
    void tick(long now) {
        if (filter == null || asker == null) return;
        Client client = asker.client();
        ByteBuf late = filter.tick(asker.back(), loop);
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
        // a reset between two looks at a socket shows as "not connected"
        if (!(cause instanceof IOException || cause instanceof NotYetConnectedException))
            log.error("the connection to the session failed session={}", owner.session(), cause);
        context.close();
    }
}
