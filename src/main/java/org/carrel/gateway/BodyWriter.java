package org.carrel.gateway;

/// Writes a body from memory only as fast as the client reads it, so that no client holds a whole copy.
final class BodyWriter {
    private static final int PIECE_BYTES = 64 * 1024;

    private final GatewayClient client;
    private final byte[] body;
    private final Runnable whenWritten;
    private int written;
    private boolean stopped;

    BodyWriter(GatewayClient client, byte[] body, Runnable whenWritten) {
        this.client = client;
        this.body = body;
        this.whenWritten = whenWritten;
    }

    /// Continues in a later task, because a client may become writable in the middle of a flush.
    void resume() {
        client.loop().run(this::write);
    }

    void stop() {
        stopped = true;
    }

    private void write() {
        while (!stopped && written < body.length && client.isWritable()) {
            int piece = Math.min(PIECE_BYTES, body.length - written);
            client.write(client.alloc().directBuffer(piece).writeBytes(body, written, piece));
            written += piece;
        }
        if (!stopped) client.flush();
        if (stopped || written < body.length) return;
        stopped = true;
        whenWritten.run();
    }
}
