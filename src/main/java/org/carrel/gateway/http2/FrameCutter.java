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

/// Cuts what a client sends into its preface and frames, however the bytes arrive. At most one frame (16 KiB) waits
/// here, and one block of fields: Netty's reader bounds its length and the number of its small CONTINUATIONs.
final class FrameCutter {
    /// where a frame says its type. Source: RFC 9113 4.1
    private static final int TYPE_AT = 3;

    private final DefaultHttp2FrameReader reader;
    private @Nullable ByteBuf pending;
    private boolean prefaceCame;

    FrameCutter(Http2HeadersDecoder decoder) {
        reader = new DefaultHttp2FrameReader(decoder);
    }

    /// @param in now owned by the cutter
    /// @throws Http2Exception nothing more can be read on this connection
    void read(ChannelHandlerContext context, ByteBuf in, Http2FrameListener listener) throws Http2Exception {
        ByteBuf all =
                pending == null ? in : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), pending, in);
        pending = null;
        try {
            if (prefaceCame || takePreface(all)) reader.readFrame(context, all, listener);
            if (all.isReadable()) pending = all.discardSomeReadBytes().retain();
        } finally {
            all.release();
        }
    }

    /// Source: RFC 9113 3.4
    private boolean takePreface(ByteBuf in) throws Http2Exception {
        ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
        int length = preface.readableBytes();
        if (!ByteBufUtil.equals(in, in.readerIndex(), preface, 0, Math.min(length, in.readableBytes())))
            throw connectionError(PROTOCOL_ERROR, "invalid HTTP/2 connection preface");
        if (in.readableBytes() <= length + TYPE_AT) return false;
        if (in.getByte(in.readerIndex() + length + TYPE_AT) != Http2FrameTypes.SETTINGS)
            throw connectionError(PROTOCOL_ERROR, "the first HTTP/2 frame must be SETTINGS");
        in.skipBytes(length);
        prefaceCame = true;
        return true;
    }

    void drop() {
        if (pending != null) pending.release();
        pending = null;
        reader.close();
    }
}
