package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Exposes the peer server as a WebSocket endpoint of the public listener, for nodes that connect through HTTP proxies.
/// The frames carry the same mutual TLS as a direct peer connection. Proxies therefore see only ciphertext, and a
/// client without a node certificate fails the handshake. Users' cookies and tokens are not accepted.
public final class PeerWebSocketEndpoint implements AutoCloseable {
    public static final String PATH = "/.carrel/door";

    /// The limit on concurrent TLS handshakes over WebSocket. Anyone can reach this endpoint, so its handshakes
    /// must not count toward the peer port's limit.
    private static final int MAX_HANDSHAKES = 16;

    private final PeerServer server;
    private final AtomicInteger handshakes = new AtomicInteger();
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    public PeerWebSocketEndpoint(PeerServer server) {
        this.server = server;
    }

    /// Returns the status line and headers of a 101 response, or empty if this is not a node's upgrade request.
    /// @param key the `Sec-WebSocket-Key` header
    /// @param version the `Sec-WebSocket-Version` header
    /// @param protocols the `Sec-WebSocket-Protocol` header
    public Optional<String> upgradeResponse(
            Optional<String> key, Optional<String> version, Optional<String> protocols) {
        boolean isPeerProtocol = protocols.isPresent()
                && List.of(protocols.get().split("\\s*,\\s*")).contains(PeerWebSocketCodec.PROTOCOL);
        return isPeerProtocol
                ? WebSocketUpgradeResponse.head(key, version, Optional.of(PeerWebSocketCodec.PROTOCOL))
                : Optional.empty();
    }

    /// Hands the connection over to the peer server, which adds its handlers. Call this on the channel's event
    /// loop.
    public void accept(Channel channel) {
        open.add(channel);
        channel.pipeline()
                .addLast(
                        new WebSocket13FrameEncoder(false),
                        new WebSocket13FrameDecoder(WebSocketDecoderConfig.newBuilder()
                                .expectMaskedFrames(true)
                                .allowMaskMismatch(false)
                                .allowExtensions(false)
                                .maxFramePayloadLength(PeerWebSocketCodec.MAX_FRAME_BYTES)
                                .withUTF8Validator(false)
                                .build()));
        PeerWebSocketCodec.install(channel);
        PeerHandshakeHandler.accept(server, channel, handshakes, MAX_HANDSHAKES);
    }

    /// Closes the connections without waiting, because the listener's event loops may already have stopped.
    @Override
    public void close() {
        open.close();
    }
}
