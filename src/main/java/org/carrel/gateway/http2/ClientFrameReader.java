package org.carrel.gateway.http2;

import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Exception.connectionError;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import org.jspecify.annotations.Nullable;

/// Splits a client's HTTP/2 byte stream into the preface and frames. It buffers at most one frame (16 KiB) and one
/// header block. Netty limits how long a header block can be and how many small CONTINUATION frames the block can have.
final class ClientFrameReader {
    /// The offset of the type in a frame header. Source: RFC 9113 4.1.
    private static final int TYPE_OFFSET = 3;

    private final DefaultHttp2FrameReader reader;
    private @Nullable ByteBuf pending;
    private boolean prefaceReceived;

    ClientFrameReader(Http2HeadersDecoder decoder) {
        reader = new DefaultHttp2FrameReader(decoder);
    }

    /// @param in the received bytes; this method takes ownership of the buffer
    /// @throws Http2Exception on a connection error, after which nothing more can be read
    void read(ChannelHandlerContext context, ByteBuf in, Http2FrameListener listener) throws Http2Exception {
        ByteBuf all =
                pending == null ? in : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), pending, in);
        pending = null;
        try {
            if (prefaceReceived || takePreface(all)) reader.readFrame(context, all, listener);
            if (all.isReadable()) pending = all.discardSomeReadBytes().retain();
        } finally {
            all.release();
        }
    }

    /// Consumes the connection preface, or returns false if more bytes are needed. Source: RFC 9113 3.4.
    private boolean takePreface(ByteBuf in) throws Http2Exception {
        ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
        int length = preface.readableBytes();
        if (!ByteBufUtil.equals(in, in.readerIndex(), preface, 0, Math.min(length, in.readableBytes())))
            throw connectionError(PROTOCOL_ERROR, "invalid HTTP/2 connection preface");
        if (in.readableBytes() <= length + TYPE_OFFSET) return false;
        if (in.getByte(in.readerIndex() + length + TYPE_OFFSET) != Http2FrameTypes.SETTINGS)
            throw connectionError(PROTOCOL_ERROR, "the first HTTP/2 frame must be SETTINGS");
        in.skipBytes(length);
        prefaceReceived = true;
        return true;
    }

    void release() {
        if (pending != null) pending.release();
        pending = null;
        reader.close();
    }
}
