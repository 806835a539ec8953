package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.jspecify.annotations.Nullable;

/// Writes the frames of one HTTP/2 connection. The writer collects frames in a buffer that has the size of a TLS
/// record, so that the responses of several streams are encrypted and sent together. Source: RFC 9113 4.1 and 6.
final class FrameWriter {
    /// The largest frame payload that every client must accept.
    static final int PAYLOAD_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    /// The maximum size of a TLS record. Source: RFC 8446 5.1.
    private static final int RECORD_BYTES = 16 * 1024;

    /// The HPACK instruction that sets the size of the dynamic table to 0. Without a dynamic table for responses,
    /// the gateway can ignore the client's table size setting. Source: RFC 7541 6.3.
    private static final byte NO_TABLE = 0x20;

    private final Channel channel;
    private final Runnable wantsFlush;
    private final ByteBuffer digits = ByteBuffer.allocate(Long.BYTES);
    private @Nullable ByteBuf record;
    private boolean isTableDisabled;

    /// @param wantsFlush called when the writer has buffered data. The callback must arrange a later call to
    ///     `writeToChannel`.
    FrameWriter(Channel channel, Runnable wantsFlush) {
        this.channel = channel;
        this.wantsFlush = wantsFlush;
    }

    /// @param length at most `PAYLOAD_BYTES`
    void data(int stream, ByteBuf from, int at, int length, boolean last) {
        writeFrameHeader(length, Http2FrameTypes.DATA, last ? Http2Flags.END_STREAM : 0, stream);
        for (int done = 0; done < length; ) {
            ByteBuf out = writableBuffer();
            int piece = Math.min(length - done, out.writableBytes());
            out.writeBytes(from, at + done, piece);
            done += piece;
        }
    }

    void headers(int stream, ByteArrayBuilder block, boolean last) {
        byte type = Http2FrameTypes.HEADERS;
        int flags = last ? Http2Flags.END_STREAM : 0;
        for (int done = 0; done < block.length(); ) {
            int before = isTableDisabled ? 0 : 1;
            int piece = Math.min(block.length() - done, PAYLOAD_BYTES - before);
            writeFrameHeader(
                    before + piece,
                    type,
                    done + piece == block.length() ? flags | Http2Flags.END_HEADERS : flags,
                    stream);
            if (!isTableDisabled) number(NO_TABLE, 1);
            isTableDisabled = true;
            bytes(block.array(), done, piece);
            done += piece;
            type = Http2FrameTypes.CONTINUATION;
            flags = 0;
        }
    }

    void settings(int maxStreams, int maxHeaderListBytes) {
        writeFrameHeader(2 * Http2CodecUtil.SETTING_ENTRY_LENGTH, Http2FrameTypes.SETTINGS, 0, 0);
        number(Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS, 2);
        number(maxStreams, 4);
        number(Http2CodecUtil.SETTINGS_MAX_HEADER_LIST_SIZE, 2);
        number(maxHeaderListBytes, 4);
    }

    void settingsAck() {
        writeFrameHeader(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
    }

    void ping(long content, boolean ack) {
        writeFrameHeader(8, Http2FrameTypes.PING, ack ? Http2Flags.ACK : 0, 0);
        number(content, 8);
    }

    void windowUpdate(int stream, int increment) {
        writeFrameHeader(4, Http2FrameTypes.WINDOW_UPDATE, 0, stream);
        number(increment, 4);
    }

    void reset(int stream, Http2Error error) {
        writeFrameHeader(4, Http2FrameTypes.RST_STREAM, 0, stream);
        number(error.code(), 4);
    }

    void goAway(int lastStream, Http2Error error) {
        writeFrameHeader(8, Http2FrameTypes.GO_AWAY, 0, 0);
        number(lastStream, 4);
        number(error.code(), 4);
    }

    /// Writes the buffered frames to the channel without flushing it.
    void writeToChannel() {
        ByteBuf written = record;
        record = null;
        if (written != null) channel.write(written, channel.voidPromise());
    }

    ByteBufAllocator allocator() {
        return channel.alloc();
    }

    void release() {
        if (record != null) record.release();
        record = null;
    }

    private void writeFrameHeader(int length, byte type, int flags, int stream) {
        number((long) length << 16 | type << 8 | flags, 5);
        number(stream, 4);
    }

    private void number(long value, int bytes) {
        bytes(digits.putLong(0, value).array(), Long.BYTES - bytes, bytes);
    }

    private void bytes(byte[] from, int at, int length) {
        for (int done = 0; done < length; ) {
            ByteBuf out = writableBuffer();
            int piece = Math.min(length - done, out.writableBytes());
            out.writeBytes(from, at + done, piece);
            done += piece;
        }
    }

    /// Returns a buffer that has space for at least one more byte.
    private ByteBuf writableBuffer() {
        if (record != null && record.isWritable()) return record;
        writeToChannel();
        ByteBuf fresh = channel.alloc().directBuffer(RECORD_BYTES, RECORD_BYTES);
        record = fresh;
        wantsFlush.run();
        return fresh;
    }
}
