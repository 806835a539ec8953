package org.carrel.feature.backup.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Loop;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.OutgoingTransfer;

/// Serves this node's backup parts in pieces. At most `MAX_OPEN_PARTS` parts can be open at a time.
public final class NodeBackup implements BackupService, AutoCloseable {
    private static final int MAX_OPEN_PARTS = 4;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    /// How long to wait for a disk that returns no data.
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(5);

    private final Source source;
    private final Map<String, OutgoingTransfer> open = new ConcurrentHashMap<>();

    /// An abandoned part would keep its home from moving until the next backup.
    private final Loop expiry = Loop.onDemand("backup-parts", Duration.ofMinutes(1), () -> {
        closeAbandoned();
        return !open.isEmpty();
    });

    /// Provides the parts. Every call reflects the current state.
    public interface Source {
        Content content() throws IOException, InterruptedException;

        /// @throws IOException if there is no such part
        BackupPart part(String name) throws IOException, InterruptedException;
    }

    public NodeBackup(Source source) {
        this.source = source;
    }

    /// Returns a source that provides the same part for every name.
    public static Source singlePartSource(BackupPart part) {
        return new Source() {
            @Override
            public Content content() {
                return new Content("", "", "", false, List.of());
            }

            @Override
            public BackupPart part(String name) {
                return part;
            }
        };
    }

    @Override
    public Content content() throws IOException, InterruptedException {
        return source.content();
    }

    @Override
    public synchronized String open(String part) throws IOException, InterruptedException {
        closeAbandoned();
        for (Map.Entry<String, OutgoingTransfer> one : List.copyOf(open.entrySet()))
            if (open.size() == MAX_OPEN_PARTS && one.getValue().isFinished()) close(one.getKey());
        if (open.size() == MAX_OPEN_PARTS)
            throw new IOException("too many backups are in progress; wait until they"
                    + " finish. An interrupted backup times out after " + IDLE_TIMEOUT.toMinutes() + " minutes");
        String name = RandomBytes.hex(16);
        open.put(name, new OutgoingTransfer("backup-part", MAX_PIECE_BYTES, READ_TIMEOUT, source.part(part)::write));
        expiry.request();
        return name;
    }

    private void closeAbandoned() {
        open.forEach((name, part) -> {
            if (part.idleTime().compareTo(IDLE_TIMEOUT) > 0) close(name);
        });
    }

    /// Returns one piece of a backup part. A finished part stays open until `open` needs its slot. Until then, its
    /// last piece can be requested again.
    @Override
    public Piece piece(String handle, long number) throws IOException, InterruptedException {
        OutgoingTransfer part = open.get(handle);
        if (part == null) throw new IOException("this part of the backup was canceled; start the backup again");
        try {
            OutgoingTransfer.Chunk piece = part.chunk(number);
            return new Piece(piece.bytes(), piece.last(), piece.sum(), piece.missing());
        } catch (IOException failed) {
            close(handle);
            throw failed;
        }
    }

    private void close(String name) {
        OutgoingTransfer part = open.remove(name);
        if (part != null) part.close();
    }

    @Override
    public void close() {
        expiry.stop();
        new ArrayList<>(open.keySet()).forEach(this::close);
    }
}
