package org.carrel.feature.backup.service;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.file.OutgoingBytes;

/// Gives out parts in pieces, at most `OPEN_MOST` at once. What nobody asks for any more is given up when another one
/// is opened.
public final class NodeBackup implements BackupDesk, AutoCloseable {
    private static final int OPEN_MOST = 4;
    private static final Duration SILENCE_MOST = Duration.ofMinutes(5);
    /// with a disk that gives nothing
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Source source;
    private final Map<String, OutgoingBytes> open = new ConcurrentHashMap<>();

    /// Where the parts come from, each time anew.
    public interface Source {
        Content content() throws IOException, InterruptedException;

        /// @throws IOException when there is no such part
        Part part(String name) throws IOException, InterruptedException;
    }

    public NodeBackup(Source source) {
        this.source = source;
    }

    /// A single part, whatever it is asked for by.
    public static Source only(Part part) {
        return new Source() {
            @Override
            public Content content() {
                return new Content("", "", "", false, List.of());
            }

            @Override
            public Part part(String name) {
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
        for (Map.Entry<String, OutgoingBytes> one : List.copyOf(open.entrySet()))
            if (one.getValue().silence().compareTo(SILENCE_MOST) > 0
                    || open.size() == OPEN_MOST && one.getValue().isOver()) close(one.getKey());
        if (open.size() == OPEN_MOST)
            throw new IOException("too many backups are in progress; wait until they"
                    + " finish. An interrupted backup times out after " + SILENCE_MOST.toMinutes() + " minutes");
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        String name = HexFormat.of().formatHex(random);
        open.put(name, new OutgoingBytes("backup-part", PIECE, PATIENCE, source.part(part)::write));
        return name;
    }

    /// The last one can be asked for again until another part needs the room.
    @Override
    public Piece piece(String opened, long number) throws IOException, InterruptedException {
        OutgoingBytes part = open.get(opened);
        if (part == null) throw new IOException("this part of the backup was canceled; start the backup again");
        try {
            OutgoingBytes.Piece piece = part.piece(number);
            return new Piece(piece.bytes(), piece.last(), piece.sum(), piece.missing());
        } catch (IOException failed) {
            close(opened);
            throw failed;
        }
    }

    private void close(String name) {
        OutgoingBytes part = open.remove(name);
        if (part != null) part.close();
    }

    @Override
    public void close() {
        new ArrayList<>(open.keySet()).forEach(this::close);
    }
}
