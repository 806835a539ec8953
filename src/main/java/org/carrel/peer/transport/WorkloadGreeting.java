package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.ServerGreeting;

/// Waits for a workload's greeting before passing the connection to the caller. The caller must already hold a permit
/// from `ConnectionLimiters`.
final class WorkloadGreeting implements WorkloadConnector.Callback {
    /// How long to wait for a workload's greeting. A healthy Rserve sends it in 2 ms, so a timeout means that
    /// Rserve has hung or dropped the connection.
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ConnectionLimiters connectionLimiters;
    private final Endpoint endpoint;
    private final ServerGreeting greeted;
    private final WorkloadConnector.Callback callback;
    private boolean finished;

    WorkloadGreeting(
            ConnectionLimiters connectionLimiters,
            Endpoint endpoint,
            ServerGreeting greeted,
            WorkloadConnector.Callback callback) {
        this.connectionLimiters = connectionLimiters;
        this.endpoint = endpoint;
        this.greeted = greeted;
        this.callback = callback;
    }

    @Override
    public void onConnected(Channel workload, ByteBuf initialData) {
        workload.closeFuture().addListener(_ -> connectionLimiters.release(endpoint));
        GreetingReader reader = new GreetingReader(workload);
        workload.pipeline().addLast(reader);
        workload.eventLoop().schedule(reader::onTimeout, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        workload.config().setAutoRead(true);
    }

    @Override
    public void onFull() {
        releasePermits();
        callback.onFull();
    }

    @Override
    public void onWrongOwner(String actualOwner) {
        releasePermits();
        callback.onWrongOwner(actualOwner);
    }

    @Override
    public void onFailure(Throwable cause) {
        releasePermits();
        callback.onFailure(cause);
    }

    private void releasePermits() {
        connectionLimiters.finishGreeting(endpoint);
        connectionLimiters.release(endpoint);
    }

    private final class GreetingReader extends ChannelInboundHandlerAdapter {
        private final Channel workload;
        private ByteBuf received = Unpooled.EMPTY_BUFFER;

        GreetingReader(Channel workload) {
            this.workload = workload;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            received = Unpooled.wrappedBuffer(received, (ByteBuf) message);
            if (finished || received.readableBytes() < greeted.bytes()) return;
            finished = true;
            connectionLimiters.finishGreeting(endpoint);
            workload.config().setAutoRead(false);
            ByteBuf initialData = received;
            received = Unpooled.EMPTY_BUFFER;
            context.pipeline().remove(this);
            callback.onConnected(workload, initialData);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(new IOException("the session closed the connection before sending its greeting message"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause);
        }

        void onTimeout() {
            fail(new IOException("the session sent no greeting within " + TIMEOUT.toSeconds() + " s"));
        }

        private void fail(Throwable cause) {
            if (finished) return;
            finished = true;
            received.release();
            received = Unpooled.EMPTY_BUFFER;
            connectionLimiters.finishGreeting(endpoint);
            workload.close();
            callback.onFailure(cause);
        }
    }
}
