package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import java.util.OptionalInt;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.SwitchingClient;
import org.carrel.gateway.restart.HandoverMessage.Talk;
import org.carrel.gateway.websocket.ControlFrames;
import org.carrel.gateway.websocket.FrameException;
import org.carrel.gateway.websocket.FrameTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Relays a WebSocket between a browser and an app. The relay forwards bytes unchanged, but inspects frame headers to
/// detect user activity and to reject invalid frames from either side.
///
/// Many apps do not notice when a browser has disappeared, so the relay also pings the browser between frames.
public final class WebSocketRelay extends ByteRelay {
    private static final Logger log = LoggerFactory.getLogger(WebSocketRelay.class);
    private static final int MAX_MISSED_PINGS = 2;

    private final FrameTracker up;
    private final FrameTracker down;
    private final String query;
    private final boolean extended;
    private final boolean isPoll;
    private long lastReceivedNanos;
    private int pings;

    /// @param query the query string of the handshake request
    /// @param extended whether the app accepted a WebSocket extension
    /// @param isPoll whether the handshake request was a poll, in which case no message is user input
    WebSocketRelay(
            SwitchingClient connection,
            UpstreamConnection upstream,
            HeldLease held,
            String query,
            boolean extended,
            boolean isPoll) {
        super(connection, upstream, held);
        this.query = query;
        this.extended = extended;
        this.isPoll = isPoll;
        long maxFrameBytes = connection.loop().parts.limits.sizes().frameBytes();
        // A message that an extension has compressed cannot be classified by its first byte.
        this.up = new FrameTracker(
                true,
                extended,
                maxFrameBytes,
                extended ? OptionalInt.empty() : held.open.rules().inputLetter(query));
        this.down = new FrameTracker(false, extended, maxFrameBytes);
        this.lastReceivedNanos = connection.loop().now;
        connection.loop().parts.metrics.webSockets(1);
    }

    @Override
    public void fromClient(ByteBuf bytes) {
        if (ended) {
            bytes.release();
            return;
        }
        lastReceivedNanos = connection.loop().now;
        pings = 0;
        try {
            long data = up.advance(bytes, bytes.readerIndex(), bytes.writerIndex());
            if (!isPoll && held.open.rules().isWebSocketInput(data)) lease.recordInput(data);
        } catch (FrameException broken) {
            bytes.release();
            refuse(broken);
            return;
        }
        toUpstream(bytes);
    }

    @Override
    public void fromUpstream(ByteBuf bytes) {
        if (ended) {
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
        connection.loop().parts.metrics.countRefusal(Refusal.FRAME);
        log.info(
                "websocket frame refused code={} reason=\"{}\" session={} user={}",
                broken.code(),
                broken.getMessage(),
                held.key.session(),
                held.key.by().principal().user());
        close(broken.code(), String.valueOf(broken.getMessage()));
    }

    /// Closes the connections to the browser and the app. Each side first receives a close frame, unless that would
    /// interrupt another frame.
    private void close(int code, String reason) {
        if (ended) return;
        end();
        if (up.isBetweenFrames() && !up.isClosed())
            upstream.writeAndFlush(ControlFrames.close(upstream.alloc(), code, reason, true))
                    .addListener(ChannelFutureListener.CLOSE);
        else upstream.close();
        if (down.isBetweenFrames() && !down.isClosed())
            connection.write(ControlFrames.close(client.alloc(), code, reason, false));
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
        if (ended) return;
        // While the app is too slow, the relay does not read from the client. That time must not count as client
        // inactivity.
        if (!client.config().isAutoRead()) {
            lastReceivedNanos = now;
            return;
        }
        long idleNanos = now - lastReceivedNanos;
        if (idleNanos < timeouts.ping().toNanos() * (pings + 1)) return;
        if (pings == MAX_MISSED_PINGS) {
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
        if (ended) return;
        if (!held.isStillAuthenticated()) closeForPolicy("you have signed out, or the token was revoked");
        else if (!lease.stillAllowed()) closeForPolicy("the session has ended, or you no longer have access");
    }

    private void closeForPolicy(String reason) {
        log.info(
                "websocket closed code={} reason=\"{}\" session={} user={}",
                ControlFrames.POLICY_VIOLATION,
                reason,
                held.key.session(),
                held.key.by().principal().user());
        close(ControlFrames.POLICY_VIOLATION, reason);
    }

    @Override
    public void drain() {
        close(ControlFrames.GOING_AWAY, "the gateway is shutting down");
    }

    @Override
    Talk handoverState() {
        return new Talk(query, extended, up.state(), down.state(), isPoll);
    }

    /// Resumes a WebSocket connection that was handed over by the previous gateway process.
    public WebSocketRelay(SwitchingClient connection, UpstreamConnection upstream, HeldLease held, Talk talk) {
        this(connection, upstream, held, talk.query(), talk.extended(), talk.poll());
        up.resume(talk.up());
        down.resume(talk.down());
    }
}
