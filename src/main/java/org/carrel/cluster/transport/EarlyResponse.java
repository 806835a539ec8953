package org.carrel.cluster.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.channel.socket.DuplexChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;

/// Reads a socket to its end after a write has failed. An app may reject an upload and close its socket without
/// reading the body (RFC 9112, section 9.5). By default Netty would close the socket, and the response would be lost.
public final class EarlyResponse extends ChannelInboundHandlerAdapter {
    private boolean writeFailed;
    private boolean inputEnded;

    private EarlyResponse() {}

    /// Installs this handler on a socket. Does nothing for a stream to another node, because that node holds the
    /// socket.
    public static void allowOn(Channel channel) {
        if (!(channel instanceof DuplexChannel)) return;
        channel.config().setAutoClose(false);
        channel.pipeline().addFirst(new EarlyResponse());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (isWriteFailure(cause) && !inputEnded) writeFailed = true;
        else context.fireExceptionCaught(cause);
    }

    /// After a failed write, Netty shuts the output down. That step, the queued writes and later writes each fail.
    private static boolean isWriteFailure(Throwable cause) {
        return cause instanceof NotYetConnectedException
                || cause instanceof ChannelOutputShutdownException
                || cause instanceof ClosedChannelException;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) inputEnded = true;
        if (inputEnded && writeFailed) context.close();
        else context.fireUserEventTriggered(event);
    }
}
