package org.carrel.peer.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import java.net.SocketAddress;

/// The gateway's end of a [ContentTunnel]. Closing the stream before its status makes the other node try again.
final class ContentTunnelStream extends ChannelInboundHandlerAdapter {
    private final ContentTunnel.Listener listener;

    ContentTunnelStream(ContentTunnel.Listener listener) {
        this.listener = listener;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Channel stream = context.channel();
        listener.open()
                .ifPresentOrElse(
                        bound -> bound.addListener(_ -> {
                            if (bound.isSuccess())
                                connect(stream, bound.channel().localAddress());
                            else stream.close();
                        }),
                        stream::close);
    }

    private static void connect(Channel stream, SocketAddress address) {
        ChannelFuture connected = new Bootstrap()
                .group(stream.eventLoop())
                .channel(
                        stream.parent() instanceof EpollSocketChannel
                                ? EpollSocketChannel.class
                                : NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelRelay(stream))
                .connect(address);
        connected.addListener(_ -> {
            Channel gateway = connected.channel();
            if (!connected.isSuccess() || !stream.isActive()) {
                stream.close();
                gateway.close();
                return;
            }
            stream.pipeline().addLast(new ChannelRelay(gateway));
            // A reset would discard the end of a response that the client has not read yet.
            StreamSocketAdapter.allowHalfClosure(gateway);
            stream.write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("200")));
            stream.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {(byte) SessionStreamStatus.OPEN.code()}));
        });
    }
}
