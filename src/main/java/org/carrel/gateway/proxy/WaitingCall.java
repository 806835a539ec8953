package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;

/// A call that waits for a process of a published API. The request body is not read in the meantime.
final class WaitingCall implements Exchange {
    private static final long RETRY_MILLIS = 50;

    private final Runnable onAbandon;

    private WaitingCall(Runnable onAbandon) {
        this.onAbandon = onAbandon;
    }

    /// Runs `retry` after a short pause, or `onAbandon` if the client disconnects first.
    static void start(GatewayClient client, Runnable retry, Runnable onAbandon) {
        WaitingCall waiting = new WaitingCall(onAbandon);
        client.retainRequest();
        client.startExchange(waiting);
        client.loop().executor.schedule(() -> waiting.resume(client, retry), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void resume(GatewayClient client, Runnable retry) {
        if (!client.isServing(this)) return;
        retry.run();
        client.resume();
    }

    @Override
    public boolean wantsBody() {
        return false;
    }

    @Override
    public boolean takesFraming() {
        return true;
    }

    @Override
    public void body(ByteBuf part) {
        part.release();
    }

    @Override
    public void abandon() {
        onAbandon.run();
    }

    /// The retry checks the caller's access.
    @Override
    public void recheck() {}
}
