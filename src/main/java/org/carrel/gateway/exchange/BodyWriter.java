package org.carrel.gateway.exchange;

import org.carrel.gateway.files.ByteRange;

/// Writes a body from memory only as fast as the client reads it, so that no client holds a whole copy.
public final class BodyWriter {
    private static final int PIECE_BYTES = 64 * 1024;

    private final GatewayClient client;
    private final byte[] body;
    private final int end;
    private final Runnable whenWritten;
    private int position;
    private boolean stopped;

    public BodyWriter(GatewayClient client, byte[] body, Runnable whenWritten) {
        this(client, body, new ByteRange(0, body.length), whenWritten);
    }

    public BodyWriter(GatewayClient client, byte[] body, ByteRange range, Runnable whenWritten) {
        this.client = client;
        this.body = body;
        this.position = Math.toIntExact(range.start());
        this.end = Math.toIntExact(range.end());
        this.whenWritten = whenWritten;
    }

    /// Continues in a later task, because a client may become writable in the middle of a flush.
    public void resume() {
        client.loop().run(this::write);
    }

    public void stop() {
        stopped = true;
    }

    private void write() {
        while (!stopped && position < end && client.isWritable()) {
            int piece = Math.min(PIECE_BYTES, end - position);
            client.write(client.alloc().directBuffer(piece).writeBytes(body, position, piece));
            position += piece;
        }
        if (!stopped) client.flush();
        if (stopped || position < end) return;
        stopped = true;
        whenWritten.run();
    }
}
