package org.carrel.cluster.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.Greeted;

/// Waits for the greeting of a workload that speaks first, for one that wants a connection and has a place for it at
/// the gates.
final class WorkloadGreeting implements WorkloadDial.Caller {
    /// a healthy Rserve takes 2 ms; one that takes longer has lost the connection, or stands still
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private final ConnectionLimiters connectionLimiters;
    private final Endpoint endpoint;
    private final Greeted greeted;
    private final WorkloadDial.Caller caller;
    private boolean over;

    WorkloadGreeting(
            ConnectionLimiters connectionLimiters, Endpoint endpoint, Greeted greeted, WorkloadDial.Caller caller) {
        this.connectionLimiters = connectionLimiters;
        this.endpoint = endpoint;
        this.greeted = greeted;
        this.caller = caller;
    }

    @Override
    public void connected(Channel workload, ByteBuf early) {
        workload.closeFuture().addListener(_ -> connectionLimiters.leave(endpoint));
        Listening listening = new Listening(workload);
        workload.pipeline().addLast(listening);
        workload.eventLoop().schedule(listening::late, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        workload.config().setAutoRead(true);
    }

    @Override
    public void full() {
        notConnected();
        caller.full();
    }

    @Override
    public void foreign(String who) {
        notConnected();
        caller.foreign(who);
    }

    @Override
    public void silent(Throwable cause) {
        notConnected();
        caller.silent(cause);
    }

    private void notConnected() {
        connectionLimiters.greeted(endpoint);
        connectionLimiters.leave(endpoint);
    }

    private final class Listening extends ChannelInboundHandlerAdapter {
        private final Channel workload;
        private ByteBuf heard = Unpooled.EMPTY_BUFFER;

        Listening(Channel workload) {
            this.workload = workload;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            heard = Unpooled.wrappedBuffer(heard, (ByteBuf) message);
            if (over || heard.readableBytes() < greeted.bytes()) return;
            over = true;
            connectionLimiters.greeted(endpoint);
            workload.config().setAutoRead(false);
            ByteBuf early = heard;
            heard = Unpooled.EMPTY_BUFFER;
            context.pipeline().remove(this);
            caller.connected(workload, early);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(new IOException("the session closed the connection before sending its greeting message"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause);
        }

        void late() {
            fail(new IOException("the session sent no greeting within " + PATIENCE.toSeconds() + " s"));
        }

        private void fail(Throwable cause) {
            if (over) return;
            over = true;
            heard.release();
            heard = Unpooled.EMPTY_BUFFER;
            connectionLimiters.greeted(endpoint);
            workload.close();
            caller.silent(cause);
        }
    }
}
