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

/// The server end of one HTTP/2 connection. It tracks the open streams and dispatches frames to them.
///
/// A graceful shutdown has two steps. First, `announceShutdown` sends GOAWAY and PING. Then `stopAccepting` sends a
/// second GOAWAY and refuses new streams. The client's reply to the PING triggers the second step automatically.
///
/// The connection enforces the [Http2Limits]. Source: RFC 9113 5.1 and 6.8.
public final class ServerConnection {
    private static final long SHUTDOWN_PING = 0x676f61776179L;

    /// Handles the connection's streams.
    public interface Owner {
        /// @param request the request's fields, which are valid only during this call
        void opened(ServerStream stream, RequestFields request);

        /// Called when a stream is reset because its request is malformed or ambiguous.
        void malformed(String reason);

        /// Asks the owner to call `writeToChannel` and flush the channel soon.
        void wantsFlush();
    }

    private final FrameWriter out;
    private final SendScheduler scheduler;
    private final Owner owner;
    private final RequestFields fields;
    private final ClientFrameReader reader;
    private final UnreadUploads unreadUploads;
    private final Table table = new Table();
    private final Frames frames = new Frames();
    private final IntObjectMap<ServerStream> streams = new IntObjectHashMap<>();
    private int streamWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private int uncredited;
    private int lastOpened;
    private int lastAccepted = Integer.MAX_VALUE;
    /// The highest stream ID that the server has reset. Streams up to this ID may still receive frames that the
    /// client sent before the reset arrived.
    private int lastReset;
    private int overheadFrames;
    private boolean ending;
    private boolean accepting = true;

    /// Creates the connection and writes its SETTINGS frame. The frame does not advertise WebSockets over HTTP/2
    /// (RFC 8441), so browsers use HTTP/1.1 for WebSockets.
    public ServerConnection(Channel channel, Owner owner, int maxHeadBytes, int maxFields) {
        this.owner = owner;
        this.fields = new RequestFields(maxHeadBytes, maxFields);
        this.reader = new ClientFrameReader(fields.decoder());
        this.out = new FrameWriter(channel, owner::wantsFlush);
        this.scheduler = new SendScheduler(channel, owner::wantsFlush);
        this.unreadUploads =
                new UnreadUploads(out, Http2Limits.MAX_STREAMS, stream -> table.sendReset(stream, NO_ERROR));
        out.settings(Http2Limits.MAX_STREAMS, fields.maxHeaderListBytes());
        out.windowUpdate(0, Http2Limits.RECEIVE_WINDOW - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    /// @param in the received bytes; this method takes ownership of the buffer
    /// @throws Http2Exception on a connection error, after which the caller must call `fail`
    public void read(ChannelHandlerContext context, ByteBuf in) throws Http2Exception {
        reader.read(context, in, frames);
    }

    /// Writes pending frames to the channel, as far as flow control and the socket allow.
    public void writeToChannel() {
        scheduler.sendQueued();
        out.writeToChannel();
    }

    public void timePassed(long nanos) {
        overheadFrames = (int) Math.max(0, overheadFrames - nanos / Http2Limits.NANOS_PER_OVERHEAD_FRAME);
        unreadUploads.timePassed(nanos);
    }

    /// Asks the client to open no more streams. Streams that are already in flight are still accepted.
    public void announceShutdown() {
        if (ending) return;
        ending = true;
        out.goAway(Integer.MAX_VALUE, NO_ERROR);
        out.ping(SHUTDOWN_PING, false);
    }

    /// Refuses all further streams. They are not processed, so the client can safely retry them on another
    /// connection.
    public void stopAccepting() {
        if (!accepting) return;
        ending = true;
        accepting = false;
        lastAccepted = lastOpened;
        out.goAway(lastAccepted, NO_ERROR);
    }

    public boolean isEnding() {
        return ending;
    }

    /// Returns whether all streams are closed and no new streams are accepted.
    public boolean isOver() {
        return !accepting && streams.isEmpty();
    }

    /// Closes all streams and sends the error to the client.
    public void fail(Http2Error reason) {
        ending = true;
        accepting = false;
        lastAccepted = Math.min(lastAccepted, lastOpened);
        out.goAway(lastAccepted, reason);
        closeStreams();
    }

    /// Releases all resources after the channel has closed.
    public void close() {
        closeStreams();
        reader.release();
        out.release();
    }

    private void closeStreams() {
        for (ServerStream stream : List.copyOf(streams.values())) stream.close(false);
    }

    private void open(int id, boolean requestEnded) {
        lastOpened = id;
        ServerStream stream = new ServerStream(table, out, scheduler, id, streamWindow, requestEnded);
        Optional<String> fault = fields.requestError();
        if (id > lastAccepted || streams.size() == Http2Limits.MAX_STREAMS)
            table.resetForClientError(stream, REFUSED_STREAM);
        else if (fault.isPresent()) table.malformed(stream, fault.get());
        else {
            streams.put(id, stream);
            owner.opened(stream, fields);
        }
    }

    private void trailers(ServerStream stream, boolean last) {
        Optional<String> fault = last
                ? fields.trailersError()
                : Optional.of("an HTTP/2 frame with trailers must have the END_STREAM flag");
        if (fault.isPresent() && !stream.isRequestEnded()) table.malformed(stream, fault.get());
        else stream.received(Unpooled.EMPTY_BUFFER, 0, true);
    }

    private void requireOpened(int id) throws Http2Exception {
        if (id > lastOpened || id % 2 == 0)
            throw connectionError(PROTOCOL_ERROR, "received a frame for an HTTP/2 stream that was never opened");
    }

    private void checkOverheadLimit() throws Http2Exception {
        if (overheadFrames > Http2Limits.MAX_OVERHEAD_FRAMES)
            throw connectionError(ENHANCE_YOUR_CALM, "the client sent too many RST_STREAM, SETTINGS or PING frames");
    }

    private void countOverheadFrame() throws Http2Exception {
        overheadFrames++;
        checkOverheadLimit();
    }

    private final class Table implements ServerStream.Table {
        @Override
        public void sendReset(int stream, Http2Error reason) {
            lastReset = Math.max(lastReset, stream);
            out.reset(stream, reason);
        }

        @Override
        public void discardUpload(int stream) {
            lastReset = Math.max(lastReset, stream);
            unreadUploads.add(stream);
        }

        /// The reset counts toward the same rate limit as a reset that the client sends.
        @Override
        public void resetForClientError(ServerStream stream, Http2Error reason) {
            overheadFrames++;
            stream.reset(reason);
        }

        @Override
        public void malformed(ServerStream stream, String reason) {
            owner.malformed(reason);
            resetForClientError(stream, PROTOCOL_ERROR);
        }

        @Override
        public void refused() {
            overheadFrames++;
        }

        @Override
        public void forget(ServerStream stream) {
            streams.remove(stream.id);
            if (isOver()) owner.wantsFlush();
        }
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers empty, int padding, boolean last)
                throws Http2Exception {
            if (id % 2 == 0)
                throw connectionError(PROTOCOL_ERROR, "HTTP/2 streams opened by a client must have odd IDs");
            if (id > lastOpened) open(id, last);
            else if (streams.get(id) instanceof ServerStream stream) trailers(stream, last);
            else if (id > lastReset)
                throw connectionError(STREAM_CLOSED, "received a frame for a closed HTTP/2 stream");
            else overheadFrames++;
            checkOverheadLimit();
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers empty,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last)
                throws Http2Exception {
            onHeadersRead(context, id, empty, padding, last);
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
                throws Http2Exception {
            requireOpened(id);
            int counted = data.readableBytes() + padding;
            uncredited += counted;
            if (uncredited >= Http2Limits.RECEIVE_WINDOW / 4) {
                out.windowUpdate(0, uncredited);
                uncredited = 0;
            }
            if (!data.isReadable() && !last) overheadFrames++;
            if (streams.get(id) instanceof ServerStream stream) stream.received(data, counted, last);
            else if (id > lastReset) table.sendReset(id, STREAM_CLOSED);
            else if (last) unreadUploads.remove(id);
            checkOverheadLimit();
            return counted;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long reason) throws Http2Exception {
            requireOpened(id);
            unreadUploads.remove(id);
            if (!(streams.get(id) instanceof ServerStream stream)) return;
            stream.close(false);
            countOverheadFrame();
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int more) throws Http2Exception {
            if (id == 0) {
                if (!scheduler.increaseWindow(more))
                    throw connectionError(FLOW_CONTROL_ERROR, "the HTTP/2 flow control window is too large");
                return;
            }
            requireOpened(id);
            if (streams.get(id) instanceof ServerStream stream && !stream.adjustWindow(more))
                table.resetForClientError(stream, FLOW_CONTROL_ERROR);
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
            countOverheadFrame();
            Integer window = settings.initialWindowSize();
            if (window != null) {
                for (ServerStream stream : streams.values())
                    if (!stream.adjustWindow((long) window - streamWindow))
                        throw connectionError(FLOW_CONTROL_ERROR, "the HTTP/2 flow control window is too large");
                streamWindow = window;
            }
            out.settingsAck();
        }

        @Override
        public void onPingRead(ChannelHandlerContext context, long content) throws Http2Exception {
            countOverheadFrame();
            out.ping(content, true);
        }

        /// Stops accepting streams when the client acknowledges the shutdown PING. That PING followed a GOAWAY
        /// frame, so the client has stopped opening streams, and all of its earlier streams have arrived.
        @Override
        public void onPingAckRead(ChannelHandlerContext context, long content) {
            if (ending && content == SHUTDOWN_PING) stopAccepting();
        }

        @Override
        public void onPushPromiseRead(
                ChannelHandlerContext context, int id, int promised, Http2Headers empty, int padding)
                throws Http2Exception {
            throw connectionError(PROTOCOL_ERROR, "clients must not send PUSH_PROMISE frames");
        }
    }
}
