package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.WeightedFairQueueByteDistributor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures HTTP/2 (RFC 9113) to carry many streams over one peer connection.
///
/// Each stream has its own flow-control window, which limits the unread data at the receiver. The connection's window
/// is refilled immediately, so that a stalled reader does not block other streams. Buffered data is therefore bounded
/// by the number of streams times the stream window.
final class PeerMultiplexing {
    private static final Logger log = LoggerFactory.getLogger(PeerMultiplexing.class);
    /// The maximum number of unread bytes per stream.
    static final int STREAM_WINDOW = 256 * 1024;
    /// The maximum number of concurrent streams per connection.
    static final int MAX_STREAMS = 20_000;

    private static final int CONNECTION_WINDOW = 16 << 20;
    private static final int MAX_HEADER_BYTES = 8 * 1024;
    /// The limit on stream resets is high, because a reset is the normal way to close an unused stream. Peers are
    /// authenticated, so the limit only guards against a faulty peer.
    private static final int MAX_RESETS = 50_000;

    private static final int MAX_EMPTY_FRAMES = 16;
    private static final int RESET_WINDOW_SECONDS = 10;

    private PeerMultiplexing() {}

    /// @param streams the handler for each stream that the peer opens
    static void installServer(Channel channel, ChannelHandler streams) throws Http2Exception {
        install(channel, new CodecBuilder(true), streams);
    }

    static void installClient(Channel channel, ChannelHandler streams) throws Http2Exception {
        install(channel, new CodecBuilder(false), streams);
    }

    private static void install(Channel channel, Http2FrameCodecBuilder builder, ChannelHandler streams)
            throws Http2Exception {
        Http2Settings settings = Http2Settings.defaultSettings()
                .initialWindowSize(STREAM_WINDOW)
                .maxConcurrentStreams(MAX_STREAMS)
                .maxHeaderListSize(MAX_HEADER_BYTES);
        Http2FrameCodec codec = builder.initialSettings(settings)
                .decoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
                .encoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
                .decoderEnforceMaxConsecutiveEmptyDataFrames(MAX_EMPTY_FRAMES)
                .gracefulShutdownTimeoutMillis(0)
                .build();
        Http2Connection connection = codec.connection();
        var windows = new DefaultHttp2LocalFlowController(connection, 0.5f, true);
        connection.local().flowController(windows.frameWriter(codec.encoder().frameWriter()));
        channel.pipeline().addLast(codec);
        windows.incrementWindowSize(connection.connectionStream(), CONNECTION_WINDOW);
        channel.pipeline().addLast(new Http2MultiplexHandler(streams), new CloseOnError());
        channel.flush();
    }

    /// Lets each stream send a full frame in its turn. With Netty's default of 1 KiB, concurrent downloads are cut into
    /// 16 times as many frames.
    private static final class CodecBuilder extends Http2FrameCodecBuilder {
        CodecBuilder(boolean isServer) {
            var connection = new DefaultHttp2Connection(isServer);
            var turns = new WeightedFairQueueByteDistributor(connection);
            turns.allocationQuantum(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
            connection.remote().flowController(new DefaultHttp2RemoteFlowController(connection, turns));
            connection(connection);
        }
    }

    /// Closes the affected connection after an I/O error or an HTTP/2 protocol error.
    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.info(
                    "peer connection lost peer={} cause=\"{}\"",
                    context.channel().remoteAddress(),
                    cause.toString());
            context.close();
        }
    }
}
