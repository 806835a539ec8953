package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.Promise;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.carrel.base.file.CaFile;
import org.carrel.cluster.PeerUrl;

/// Sets up a client connection to a peer behind an HTTP proxy. If the URL requires TLS, the proxy is verified against
/// this machine's trusted certificates. The connection is then upgraded to a WebSocket, which carries the same bytes as
/// a direct peer connection.
final class PeerWebSocketInitializer extends ChannelInitializer<Channel> {
    private static final int MAX_RESPONSE_BYTES = 16 * 1024;
    private static final long TIMEOUT_MILLIS = 5_000;

    private final PeerUrl url;
    private final Promise<Channel> established;
    private final Consumer<Channel> onUpgraded;

    /// @param established the promise to fail if the connection cannot be established
    /// @param onUpgraded receives the channel once it can carry bytes
    PeerWebSocketInitializer(PeerUrl url, Promise<Channel> established, Consumer<Channel> onUpgraded) {
        this.url = url;
        this.established = established;
        this.onUpgraded = onUpgraded;
    }

    @Override
    protected void initChannel(Channel channel) throws SSLException {
        if (url.isEncrypted())
            channel.pipeline().addLast(ProxyTlsHolder.CONTEXT.newHandler(channel.alloc(), url.host(), url.port()));
        channel.pipeline()
                .addLast(
                        new HttpClientCodec(),
                        new HttpObjectAggregator(MAX_RESPONSE_BYTES),
                        new WebSocketClientProtocolHandler(WebSocketClientProtocolConfig.newBuilder()
                                .webSocketUri(url.uri())
                                .version(WebSocketVersion.V13)
                                .subprotocol(PeerWebSocketCodec.PROTOCOL)
                                .allowExtensions(false)
                                .maxFramePayloadLength(PeerWebSocketCodec.MAX_FRAME_BYTES)
                                .handshakeTimeoutMillis(TIMEOUT_MILLIS)
                                .withUTF8Validator(false)
                                .handleCloseFrames(false)
                                .dropPongFrames(false)
                                .build()),
                        new UpgradeHandler());
    }

    /// Creates the TLS context on first use, because doing so reads all certificates that this machine trusts.
    private static final class ProxyTlsHolder {
        static final SslContext CONTEXT = create();

        private static SslContext create() {
            try {
                return SslContextBuilder.forClient()
                        .trustManager(CaFile.ofMachine()[0])
                        .sslProvider(SslProvider.JDK)
                        .build();
            } catch (SSLException impossible) {
                throw new IllegalStateException(impossible); // No external input is involved.
            }
        }
    }

    private final class UpgradeHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
                Channel channel = context.channel();
                PeerWebSocketCodec.install(channel);
                onUpgraded.accept(channel);
                context.pipeline().remove(this);
            } else context.fireUserEventTriggered(event);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(context, "the proxy closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(context, String.valueOf(cause.getMessage()));
        }

        private void fail(ChannelHandlerContext context, String reason) {
            established.tryFailure(
                    new PeerUnreachableException("could not connect to the node at " + url + ": " + reason));
            context.close();
        }
    }
}
