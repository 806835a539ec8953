package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import java.util.OptionalInt;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.carrel.gateway.restart.Message.Talk;
import org.carrel.gateway.websocket.ControlFrames;
import org.carrel.gateway.websocket.FrameException;
import org.carrel.gateway.websocket.FrameTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A WebSocket between a browser and a workload: bytes pass as they are, frame headers are looked at on the way. So the
/// gateway knows what came from the user, keeps broken frames from both sides, and can put a ping between two frames to
/// notice a browser that has silently gone (workloads often don't).
final class WebSocketRelay extends ByteRelay {
    private static final Logger log = LoggerFactory.getLogger(WebSocketRelay.class);
    private static final int MISSED_PINGS = 2;

    private final FrameTracker up;
    private final FrameTracker down;
    private final String query;
    private final boolean extended;
    private long heard;
    private int pings;

    /// @param query    of the request that opened it
    /// @param extended the workload agreed to an extension
    WebSocketRelay(
            SwitchingClient connection, UpstreamConnection upstream, HeldLease held, String query, boolean extended) {
        super(connection, upstream, held);
        this.query = query;
        this.extended = extended;
        long most = connection.loop().parts.limits.sizes().frameBytes();
        // what an extension has packed can't be told by its first byte
        this.up = new FrameTracker(
                true,
                extended,
                most,
                extended ? OptionalInt.empty() : held.open.rules().inputLetter(query));
        this.down = new FrameTracker(false, extended, most);
        this.heard = connection.loop().now;
        connection.loop().parts.metrics.webSockets(1);
    }

    @Override
    public void fromClient(ByteBuf bytes) {
        if (over) {
            bytes.release();
            return;
        }
        heard = connection.loop().now;
        pings = 0;
        try {
            long data = up.advance(bytes, bytes.readerIndex(), bytes.writerIndex());
            if (data > 0) lease.sawInput(data);
        } catch (FrameException broken) {
            bytes.release();
            refuse(broken);
            return;
        }
        toUpstream(bytes);
    }

    @Override
    public void fromUpstream(ByteBuf bytes) {
        if (over) {
            bytes.release();
            return;
        }
        try {
            down.advance(bytes, bytes.readerIndex(), bytes.writerIndex());
        } catch (FrameException broken) {
            bytes.release();
            refuse(broken);
            return;
        }
        toClient(bytes);
    }

    private void refuse(FrameException broken) {
        connection.loop().parts.metrics.refused(Refusal.FRAME);
        log.info(
                "websocket frame refused code={} why=\"{}\" session={} user={}",
                broken.code(),
                broken.getMessage(),
                held.key.session(),
                held.key.by().principal().user());
        close(broken.code(), String.valueOf(broken.getMessage()));
    }

    /// Tells both sides, where a frame can be put without breaking another.
    private void close(int code, String why) {
        if (over) return;
        end();
        if (up.isBetweenFrames() && !up.isClosed())
            upstream.writeAndFlush(ControlFrames.close(upstream.alloc(), code, why, true))
                    .addListener(ChannelFutureListener.CLOSE);
        else upstream.close();
        if (down.isBetweenFrames() && !down.isClosed())
            connection.write(ControlFrames.close(client.alloc(), code, why, false));
        connection.closeAfterFlush(false);
    }

    @Override
    public void clientFinished() {
        client.close();
    }

    @Override
    public void upstreamFinished() {
        upstream.close();
    }

    @Override
    void end() {
        super.end();
        connection.loop().parts.metrics.webSockets(-1);
    }

    @Override
    public void tick(long now) {
        if (over) return;
        // while the workload is too slow to take more, the client isn't read and can't be heard
        if (!client.config().isAutoRead()) {
            heard = now;
            return;
        }
        long silent = now - heard;
        if (silent < silences.ping().toNanos() * (pings + 1)) return;
        if (pings == MISSED_PINGS) {
            log.info(
                    "websocket client stopped responding to pings session={} user={}",
                    held.key.session(),
                    held.key.by().principal().user());
            client.close();
            return;
        }
        if (down.isBetweenFrames() && !down.isClosed() && client.isWritable()) {
            connection.write(ControlFrames.ping(client.alloc()));
            client.flush();
        }
        pings++;
    }

    @Override
    public void recheck() {
        if (over) return;
        if (!held.isStillProved()) dismiss("you have signed out, or the token was revoked");
        else if (!lease.stillAllowed()) dismiss("the session has ended, or you no longer have access");
    }

    private void dismiss(String why) {
        log.info(
                "websocket closed code={} why=\"{}\" session={} user={}",
                ControlFrames.POLICY,
                why,
                held.key.session(),
                held.key.by().principal().user());
        close(ControlFrames.POLICY, why);
    }

    @Override
    public void drain() {
        close(ControlFrames.GOING_AWAY, "the gateway is shutting down");
    }

    @Override
    Talk talk() {
        return new Talk(query, extended, up.state(), down.state());
    }

    /// Goes on with a talk that another gateway has begun.
    WebSocketRelay(SwitchingClient connection, UpstreamConnection upstream, HeldLease held, Talk talk) {
        this(connection, upstream, held, talk.query(), talk.extended());
        up.resume(talk.up());
        down.resume(talk.down());
    }
}
