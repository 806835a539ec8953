package org.carrel.gateway.http2;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;
import static io.netty.handler.codec.http2.Http2Error.FLOW_CONTROL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.NO_ERROR;
import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.REFUSED_STREAM;
import static io.netty.handler.codec.http2.Http2Error.STREAM_CLOSED;
import static io.netty.handler.codec.http2.Http2Exception.connectionError;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.Optional;

/// The server's end of one connection: which streams are open, and what each frame means for them.
///
/// ```
/// open --announceEnd: GOAWAY and PING--> ending --PING answered, or stopTaking: GOAWAY--> takes no more streams
/// ```
/// Bounds: `STREAMS` at once; `WASTE_BURST` frames that make work and no answer, `WASTE_PER_SECOND` more with time.
/// Source: RFC 9113 5.1, 6.8 and 10.5.
public final class ServerConnection {
    public static final int STREAMS = 128;

    /// Resets by either side, refusals, settings, pings and empty data. A page that is left resets all its streams.
    public static final int WASTE_BURST = 1000;

    private static final int WASTE_PER_SECOND = 50;
    private static final long NANOS_PER_WASTE = 1_000_000_000 / WASTE_PER_SECOND;

    /// Given back as bytes come, not as they are taken: the streams' own windows bound what waits, and an upload that
    /// stands still holds up no other.
    private static final int RECEIVE_WINDOW = 4 * 1024 * 1024;

    private static final long ENDING_PING = 0x676f61776179L;

    /// Who serves its streams.
    public interface Owner {
        /// @param request holds until this returns
        void opened(ServerStream stream, RequestFields request);

        /// A stream was reset because its request has no single meaning.
        void malformed(String why);

        /// `handOn` and a flush of the channel are to follow soon.
        void wantsFlush();
    }

    private final FrameWriter out;
    private final SendTurns turns;
    private final Owner owner;
    private final RequestFields fields;
    private final FrameCutter cutter;
    private final UnreadUploads unreadUploads;
    private final Table table = new Table();
    private final Frames frames = new Frames();
    private final IntObjectMap<ServerStream> streams = new IntObjectHashMap<>();
    private int streamWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int uncredited;
    private int lastOpened;
    private int lastTaken = Integer.MAX_VALUE;
    /// On streams up to this one, frames may still come that were sent before our reset arrived.
    private int lastReset;
    private int waste;
    private boolean ending;
    private boolean taking = true;

    /// Says its settings at once. WebSockets (RFC 8441) aren't among them: browsers open those in HTTP/1.1.
    public ServerConnection(Channel channel, Owner owner, int mostHeadBytes, int mostFields) {
        this.owner = owner;
        this.fields = new RequestFields(mostHeadBytes, mostFields);
        this.cutter = new FrameCutter(fields.decoder());
        this.out = new FrameWriter(channel, owner::wantsFlush);
        this.turns = new SendTurns(channel, owner::wantsFlush);
        this.unreadUploads = new UnreadUploads(out, STREAMS, stream -> table.sendReset(stream, NO_ERROR));
        out.settings(STREAMS, fields.mostListBytes());
        out.windowUpdate(0, RECEIVE_WINDOW - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    /// @param in now owned by the connection
    /// @throws Http2Exception to be followed by `fail`
    public void read(ChannelHandlerContext context, ByteBuf in) throws Http2Exception {
        cutter.read(context, in, frames);
    }

    /// Gives the channel all that may be sent now.
    public void handOn() {
        turns.serve();
        out.handOn();
    }

    public void timePassed(long nanos) {
        waste = (int) Math.max(0, waste - nanos / NANOS_PER_WASTE);
        unreadUploads.timePassed(nanos);
    }

    /// The client is to open no more streams. Those that are on their way are still taken.
    public void announceEnd() {
        if (ending) return;
        ending = true;
        out.goAway(Integer.MAX_VALUE, NO_ERROR);
        out.ping(ENDING_PING, false);
    }

    /// The client may ask elsewhere for what it opens from now on: nothing of it is done here.
    public void stopTaking() {
        if (!taking) return;
        ending = true;
        taking = false;
        lastTaken = lastOpened;
        out.goAway(lastTaken, NO_ERROR);
    }

    public boolean isEnding() {
        return ending;
    }

    /// No stream is open, and none will be.
    public boolean isOver() {
        return !taking && streams.isEmpty();
    }

    /// Ends all streams, and tells the client why.
    public void fail(Http2Error why) {
        ending = true;
        taking = false;
        lastTaken = Math.min(lastTaken, lastOpened);
        out.goAway(lastTaken, why);
        closeStreams();
    }

    /// The channel is closed.
    public void close() {
        closeStreams();
        cutter.drop();
        out.drop();
    }

    private void closeStreams() {
        for (ServerStream stream : List.copyOf(streams.values())) stream.close(false);
    }

    private void open(int id, boolean requestEnded) {
        lastOpened = id;
        ServerStream stream = new ServerStream(table, out, turns, id, streamWindow, requestEnded);
        Optional<String> fault = fields.faultAsRequest();
        if (id > lastTaken || streams.size() == STREAMS) table.provoked(stream, REFUSED_STREAM);
        else if (fault.isPresent()) table.malformed(stream, fault.get());
        else {
            streams.put(id, stream);
            owner.opened(stream, fields);
        }
    }

    private void trailers(ServerStream stream, boolean last) {
        Optional<String> fault = last
                ? fields.faultAsTrailers()
                : Optional.of("an HTTP/2 frame with trailers must have the END_STREAM flag");
        if (fault.isPresent() && !stream.isRequestEnded()) table.malformed(stream, fault.get());
        else stream.received(Unpooled.EMPTY_BUFFER, 0, true);
    }

    private void requireOpened(int id) throws Http2Exception {
        if (id > lastOpened || id % 2 == 0)
            throw connectionError(PROTOCOL_ERROR, "received a frame for an HTTP/2 stream that was never opened");
    }

    private void requireCalm() throws Http2Exception {
        if (waste > WASTE_BURST)
            throw connectionError(ENHANCE_YOUR_CALM, "the client sent too many RST_STREAM, SETTINGS or PING frames");
    }

    private void wasted() throws Http2Exception {
        waste++;
        requireCalm();
    }

    private final class Table implements ServerStream.Table {
        @Override
        public void sendReset(int stream, Http2Error why) {
            lastReset = Math.max(lastReset, stream);
            out.reset(stream, why);
        }

        @Override
        public void discardUpload(int stream) {
            lastReset = Math.max(lastReset, stream);
            unreadUploads.add(stream);
        }

        /// Counts like a reset that the client sent.
        @Override
        public void provoked(ServerStream stream, Http2Error why) {
            waste++;
            stream.reset(why);
        }

        @Override
        public void malformed(ServerStream stream, String why) {
            owner.malformed(why);
            provoked(stream, PROTOCOL_ERROR);
        }

        @Override
        public void refused() {
            waste++;
        }

        @Override
        public void forget(ServerStream stream) {
            streams.remove(stream.id);
            if (isOver()) owner.wantsFlush();
        }
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext at, int id, Http2Headers empty, int padding, boolean last)
                throws Http2Exception {
            if (id % 2 == 0)
                throw connectionError(PROTOCOL_ERROR, "HTTP/2 streams opened by a client must have odd IDs");
            if (id > lastOpened) open(id, last);
            else if (streams.get(id) instanceof ServerStream stream) trailers(stream, last);
            else if (id > lastReset)
                throw connectionError(STREAM_CLOSED, "received a frame for a closed HTTP/2 stream");
            else waste++;
            requireCalm();
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext at,
                int id,
                Http2Headers empty,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last)
                throws Http2Exception {
            onHeadersRead(at, id, empty, padding, last);
        }

        @Override
        public int onDataRead(ChannelHandlerContext at, int id, ByteBuf data, int padding, boolean last)
                throws Http2Exception {
            requireOpened(id);
            int counted = data.readableBytes() + padding;
            uncredited += counted;
            if (uncredited >= RECEIVE_WINDOW / 4) {
                out.windowUpdate(0, uncredited);
                uncredited = 0;
            }
            if (!data.isReadable() && !last) waste++;
            if (streams.get(id) instanceof ServerStream stream) stream.received(data, counted, last);
            else if (id > lastReset) table.sendReset(id, STREAM_CLOSED);
            else if (last) unreadUploads.remove(id);
            requireCalm();
            return counted;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext at, int id, long why) throws Http2Exception {
            requireOpened(id);
            unreadUploads.remove(id);
            if (!(streams.get(id) instanceof ServerStream stream)) return;
            stream.close(false);
            wasted();
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext at, int id, int more) throws Http2Exception {
            if (id == 0) {
                if (!turns.widen(more))
                    throw connectionError(FLOW_CONTROL_ERROR, "the HTTP/2 flow control window is too large");
                return;
            }
            requireOpened(id);
            if (streams.get(id) instanceof ServerStream stream && !stream.widen(more))
                table.provoked(stream, FLOW_CONTROL_ERROR);
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext at, Http2Settings settings) throws Http2Exception {
            wasted();
            Integer window = settings.initialWindowSize();
            if (window != null) {
                for (ServerStream stream : streams.values())
                    if (!stream.widen((long) window - streamWindow))
                        throw connectionError(FLOW_CONTROL_ERROR, "the HTTP/2 flow control window is too large");
                streamWindow = window;
            }
            out.settingsAck();
        }

        @Override
        public void onPingRead(ChannelHandlerContext at, long content) throws Http2Exception {
            wasted();
            out.ping(content, true);
        }

        /// Whatever the client opened before it heard of the end has come before this.
        @Override
        public void onPingAckRead(ChannelHandlerContext at, long content) {
            if (ending && content == ENDING_PING) stopTaking();
        }

        @Override
        public void onPushPromiseRead(ChannelHandlerContext at, int id, int promised, Http2Headers empty, int padding)
                throws Http2Exception {
            throw connectionError(PROTOCOL_ERROR, "clients must not send PUSH_PROMISE frames");
        }
    }
}
