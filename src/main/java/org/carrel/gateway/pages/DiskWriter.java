package org.carrel.gateway.pages;

import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.files.ByteRange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a part of a file only as fast as the client reads it. Each piece is read on a new virtual thread, so a
/// slow client holds neither a thread nor an open file.
final class DiskWriter {
    private static final Logger log = LoggerFactory.getLogger(DiskWriter.class);
    private static final int PIECE_BYTES = 64 * 1024;

    private final GatewayClient client;
    private final Path file;
    private final long end;
    private final BooleanSupplier isAllowed;
    private final Runnable whenWritten;
    private long position;
    private boolean reading;
    private boolean stopped;

    /// @param range at least one byte
    DiskWriter(GatewayClient client, Path file, ByteRange range, BooleanSupplier isAllowed, Runnable whenWritten) {
        this.client = client;
        this.file = file;
        this.position = range.start();
        this.end = range.end();
        this.isAllowed = isAllowed;
        this.whenWritten = whenWritten;
    }

    void resume() {
        if (stopped || reading || !client.isWritable()) return;
        reading = true;
        Thread.ofVirtual().name("file-read").start(this::read);
    }

    void stop() {
        stopped = true;
    }

    private void read() {
        int length = (int) Math.min(PIECE_BYTES, end - position);
        ByteBuf owned = null;
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuf piece = client.alloc().directBuffer(length);
            owned = piece;
            if (piece.writeBytes(channel, position, length) <= 0) throw new EOFException("the file has become shorter");
            if (client.loop().run(() -> write(piece))) owned = null;
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            log.warn("could not read a published file cause=\"{}\"", failed.toString());
            client.loop().run(this::abort);
        } finally {
            if (owned != null) owned.release();
        }
    }

    private void write(ByteBuf piece) {
        if (stopped || !isAllowed.getAsBoolean()) {
            piece.release();
            abort();
            return;
        }
        position += piece.readableBytes();
        client.write(piece);
        client.flush();
        reading = false;
        if (position < end) resume();
        else if (!stopped) whenWritten.run();
    }

    private void abort() {
        if (!stopped) client.abort();
    }
}
