package org.carrel.peer.transport;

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

    /// Installs this handler if the channel is a direct socket to an app. A stream to another node needs no handler
    /// here, because that node holds the socket to the app.
    public static void allowOn(Channel channel) {
        if (!(channel instanceof DuplexChannel) || channel.pipeline().get(EarlyResponse.class) != null) return;
        channel.config().setAutoClose(false);
        channel.pipeline().addFirst(new EarlyResponse());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (isWriteFailure(cause) && !inputEnded) writeFailed = true;
        else context.fireExceptionCaught(cause);
    }

    /// Returns whether the exception results from a failed write. Netty reacts to such a write by shutting down the
    /// output. The shutdown, the queued writes and any later writes then each raise an exception.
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
