package org.carrel.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PersistentEpollHandlerTest {
    /// A size that exceeds the kernel's socket buffers.
    private static final int BYTES = 16 << 20;

    private final CountDownLatch ended = new CountDownLatch(1);

    @Test
    void a_socket_whose_input_has_ended_can_still_wait_until_it_is_writable() throws Exception {
        var group = new MultiThreadIoEventLoopGroup(1, PersistentEpollHandler.of(EpollIoHandler.newFactory()));
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel ours = new Bootstrap()
                    .group(group)
                    .channel(EpollSocketChannel.class)
                    .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                    .option(ChannelOption.AUTO_READ, false)
                    .handler(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void userEventTriggered(ChannelHandlerContext context, Object event) {
                            if (event instanceof ChannelInputShutdownEvent) ended.countDown();
                        }
                    })
                    .connect(listener.getLocalSocketAddress())
                    .sync()
                    .channel();
            try (Socket theirs = listener.accept()) {
                theirs.setSoTimeout(30_000);
                theirs.shutdownOutput();
                assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
                ours.writeAndFlush(ours.alloc().directBuffer(BYTES).writeZero(BYTES));
                // Wait until the event loop has written as much as the socket accepts.
                ours.eventLoop().submit(() -> {}).sync();
                assertThat(theirs.getInputStream().readNBytes(BYTES).length).isEqualTo(BYTES);
            }
        } finally {
            group.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }
}
