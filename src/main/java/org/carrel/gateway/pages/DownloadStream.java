package org.carrel.gateway.pages;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import org.carrel.base.http.Answer;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.ResponseEncoder;

/// Sends a download to the client. A virtual thread writes the content, and waits until the event loop has accepted
/// each piece. A slow client therefore slows the writer down instead of filling the memory. The connection's stall
/// timeout limits the wait.
final class DownloadStream extends OutputStream {
    private static final int PIECE_BYTES = 64 * 1024;

    private final GatewayClient client;
    private final EventStream.Responder exchange;
    private final Answer.Download download;
    private final AccessRecheck access;
    private final boolean chunked;
    private final Semaphore nextPiece = new Semaphore(1);
    private volatile boolean stopped;
    private long writtenBytes;
    /// Whether the writer must wait for the client. Only the event loop uses this field.
    private boolean paused;

    DownloadStream(
            GatewayClient client,
            EventStream.Responder exchange,
            Answer.Download download,
            AccessRecheck access,
            boolean http11) {
        this.access = access;
        this.client = client;
        this.exchange = exchange;
        this.download = download;
        this.chunked = http11 && download.length().isEmpty();
    }

    /// Blocks until the whole response has been passed to the event loop. A failure aborts the response.
    void send(boolean headOnly) throws IOException, InterruptedException {
        Runnable last = client::abort;
        try (var _ = download.source()) {
            onLoop(this::writeHead);
            if (!headOnly) writeContent();
            last = () -> end(headOnly);
        } finally {
            onLoop(last);
        }
    }

    private void writeContent() throws IOException, InterruptedException {
        OutputStream buffered = new BufferedOutputStream(this, PIECE_BYTES);
        download.content().writeTo(buffered);
        buffered.flush();
        if (writtenBytes < download.length().orElse(0)) throw new IOException("the file is shorter than announced");
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        writtenBytes += length;
        // The client would read additional bytes as the next response.
        if (writtenBytes > download.length().orElse(Long.MAX_VALUE))
            throw new IOException("the file is longer than announced");
        for (int at = offset; at < offset + length; at += PIECE_BYTES) {
            byte[] piece = Arrays.copyOfRange(bytes, at, Math.min(at + PIECE_BYTES, offset + length));
            awaitClient();
            access.requireIfDue();
            onLoop(() -> writePiece(piece));
        }
    }

    private void awaitClient() throws IOException {
        try {
            if (!stopped) nextPiece.acquire();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while sending a download", interrupted);
        }
        if (stopped) throw new IOException("the client disconnected or was signed out");
    }

    private void onLoop(Runnable step) {
        client.loop().run(() -> {
            if (!exchange.isOver()) step.run();
        });
    }

    private boolean isDelimited() {
        return chunked || download.length().isPresent();
    }

    private void writeHead() {
        client.onResponseStart(200);
        boolean close = !isDelimited() || client.isLastRequest() || !client.isBodyRead();
        client.write(ResponseEncoder.downloadHead(client.loop(), client.alloc(), download, chunked, close));
        client.flush();
    }

    private void writePiece(byte[] piece) {
        ByteBuf out = client.alloc().directBuffer(piece.length + 16);
        if (chunked) out.writeCharSequence(Integer.toHexString(piece.length) + "\r\n", US_ASCII);
        out.writeBytes(piece);
        if (chunked) out.writeCharSequence("\r\n", US_ASCII);
        client.write(out);
        client.flush();
        paused = true;
        clientWritable();
    }

    private void end(boolean headOnly) {
        if (chunked && !headOnly) client.write(ByteBufUtil.writeAscii(client.alloc(), "0\r\n\r\n"));
        client.flush();
        exchange.ended(isDelimited());
    }

    /// Lets the writer continue if the client has caught up. Called on the event loop.
    void clientWritable() {
        if (!paused || !client.isWritable()) return;
        paused = false;
        nextPiece.release();
    }

    /// Makes the writer's next write fail.
    void stop() {
        stopped = true;
        nextPiece.release();
    }

    boolean isStopped() {
        return stopped || access.isRevoked();
    }
}
