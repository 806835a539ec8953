package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;
import org.carrel.gateway.http1.Bytes;
import org.jspecify.annotations.Nullable;

/// Writes the frames of one connection back to back, into buffers that each fill one TLS record: the answers to a batch
/// of streams are encrypted and sent together. Source: RFC 9113 4.1 and 6.
final class FrameWriter {
    /// the largest payload that every client takes
    static final int PAYLOAD_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    /// Source: RFC 8446 5.1
    private static final int RECORD_BYTES = 16 * 1024;

    /// "Dynamic table size update" to 0: answers use none, so no setting of a client matters. Source: RFC 7541 6.3
    private static final byte NO_TABLE = 0x20;

    private final Channel channel;
    private final Runnable wantsFlush;
    private final ByteBuffer digits = ByteBuffer.allocate(Long.BYTES);
    private @Nullable ByteBuf record;
    private boolean tableGivenUp;

    /// @param wantsFlush called when something is written that a later `handOn` must follow
    FrameWriter(Channel channel, Runnable wantsFlush) {
        this.channel = channel;
        this.wantsFlush = wantsFlush;
    }

    /// @param length at most `PAYLOAD_BYTES`
    void data(int stream, ByteBuf from, int at, int length, boolean last) {
        begin(length, Http2FrameTypes.DATA, last ? Http2Flags.END_STREAM : 0, stream);
        for (int done = 0; done < length; ) {
            ByteBuf out = room();
            int piece = Math.min(length - done, out.writableBytes());
            out.writeBytes(from, at + done, piece);
            done += piece;
        }
    }

    void headers(int stream, Bytes block, boolean last) {
        byte type = Http2FrameTypes.HEADERS;
        int flags = last ? Http2Flags.END_STREAM : 0;
        for (int done = 0; done < block.length(); ) {
            int before = tableGivenUp ? 0 : 1;
            int piece = Math.min(block.length() - done, PAYLOAD_BYTES - before);
            begin(
                    before + piece,
                    type,
                    done + piece == block.length() ? flags | Http2Flags.END_HEADERS : flags,
                    stream);
            if (!tableGivenUp) number(NO_TABLE, 1);
            tableGivenUp = true;
            bytes(block.array(), done, piece);
            done += piece;
            type = Http2FrameTypes.CONTINUATION;
            flags = 0;
        }
    }

    void settings(int mostStreams, int mostListBytes) {
        begin(2 * Http2CodecUtil.SETTING_ENTRY_LENGTH, Http2FrameTypes.SETTINGS, 0, 0);
        number(Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS, 2);
        number(mostStreams, 4);
        number(Http2CodecUtil.SETTINGS_MAX_HEADER_LIST_SIZE, 2);
        number(mostListBytes, 4);
    }

    void settingsAck() {
        begin(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
    }

    void ping(long content, boolean ack) {
        begin(8, Http2FrameTypes.PING, ack ? Http2Flags.ACK : 0, 0);
        number(content, 8);
    }

    void windowUpdate(int stream, int more) {
        begin(4, Http2FrameTypes.WINDOW_UPDATE, 0, stream);
        number(more, 4);
    }

    void reset(int stream, Http2Error why) {
        begin(4, Http2FrameTypes.RST_STREAM, 0, stream);
        number(why.code(), 4);
    }

    void goAway(int lastStream, Http2Error why) {
        begin(8, Http2FrameTypes.GO_AWAY, 0, 0);
        number(lastStream, 4);
        number(why.code(), 4);
    }

    /// Gives what has been written to the channel, without flushing it.
    void handOn() {
        ByteBuf written = record;
        record = null;
        if (written != null) channel.write(written, channel.voidPromise());
    }

    ByteBufAllocator allocator() {
        return channel.alloc();
    }

    void drop() {
        if (record != null) record.release();
        record = null;
    }

    private void begin(int length, byte type, int flags, int stream) {
        number((long) length << 16 | type << 8 | flags, 5);
        number(stream, 4);
    }

    private void number(long value, int bytes) {
        bytes(digits.putLong(0, value).array(), Long.BYTES - bytes, bytes);
    }

    private void bytes(byte[] from, int at, int length) {
        for (int done = 0; done < length; ) {
            ByteBuf out = room();
            int piece = Math.min(length - done, out.writableBytes());
            out.writeBytes(from, at + done, piece);
            done += piece;
        }
    }

    /// @return a buffer that takes at least one more byte
    private ByteBuf room() {
        if (record != null && record.isWritable()) return record;
        handOn();
        ByteBuf fresh = channel.alloc().directBuffer(RECORD_BYTES, RECORD_BYTES);
        record = fresh;
        wantsFlush.run();
        return fresh;
    }
}
