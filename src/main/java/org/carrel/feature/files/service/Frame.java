package org.carrel.feature.files.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.HomePath;

/// A message to or from the worker `files.pl`: a type (1 byte), a length (4 bytes) and a payload. Except in `DATA`, the
/// payload consists of fields that are separated by zero bytes. Everything that a worker sends is validated here.
record Frame(int type, byte[] payload) {
    static final int MAX_PAYLOAD_BYTES = 64 << 10;

    /// The name of the operation, and its arguments.
    static final int REQUEST = 'Q';
    /// The type, size, time, executable flag and path of an entry, and then the target if the entry is a link.
    static final int ENTRY = 'E';
    static final int DATA = 'D';
    /// Completes a file or tree that is sent to the worker. Without this frame, the worker discards the file.
    static final int END = 'Z';
    static final int PROGRESS = 'P';
    /// The operation has succeeded, or is ready to stream.
    static final int RESULT = 'R';
    /// The name of a `FileFailure.Reason`. A worker that receives this frame fails with the same reason.
    static final int FAILURE = 'X';

    private static final int TARGET_FIELD = 5;
    private static final long MAX_EPOCH_SECOND =
            Instant.parse("9999-01-01T00:00:00Z").getEpochSecond();

    /// @param fields paths, flags, numbers or ASCII words
    static Frame of(int type, Object... fields) {
        String text = Stream.of(fields)
                .map(field -> switch (field) {
                    case HomePath path -> new String(path.bytes(), StandardCharsets.ISO_8859_1);
                    case Boolean flag -> flag ? "1" : "0";
                    default -> field.toString();
                })
                .collect(Collectors.joining("\0"));
        return new Frame(type, text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static Frame of(FileEntry entry) {
        return of(
                ENTRY,
                entry.type(),
                entry.bytes(),
                entry.modified().getEpochSecond(),
                entry.isExecutable(),
                entry.path());
    }

    static Frame ofLink(FileEntry entry, byte[] target) {
        return of(
                ENTRY,
                new String(of(entry).payload(), StandardCharsets.ISO_8859_1),
                new String(target, StandardCharsets.ISO_8859_1));
    }

    /// @throws FileFailure if the frame reports a failure, or is invalid or incomplete
    static Frame read(InputStream from) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(readExactly(from, 5));
        int length = header.getInt(1);
        if (length < 0 || length > MAX_PAYLOAD_BYTES) throw invalid();
        Frame frame = new Frame(header.get(0), readExactly(from, length));
        if (frame.type != FAILURE) return frame;
        String name = frame.field(0);
        throw Stream.of(Reason.values())
                .filter(it -> it.name().equals(name))
                .findFirst()
                .map(FileFailure::new)
                .orElseGet(Frame::invalid);
    }

    private static byte[] readExactly(InputStream from, int length) throws IOException {
        byte[] bytes = new byte[length];
        if (from.readNBytes(bytes, 0, length) < length) throw new FileFailure(Reason.UNAVAILABLE);
        return bytes;
    }

    void writeTo(OutputStream to) throws IOException {
        to.write(ByteBuffer.allocate(5).put((byte) type).putInt(payload.length).array());
        to.write(payload);
    }

    Frame expect(int expected) throws FileFailure {
        if (type != expected) throw invalid();
        return this;
    }

    FileEntry entry() throws FileFailure {
        expect(ENTRY);
        try {
            return new FileEntry(
                    path(4),
                    FileEntry.Type.valueOf(field(0)),
                    count(1),
                    Instant.ofEpochSecond(Math.clamp(Long.parseLong(field(2)), 0, MAX_EPOCH_SECOND)),
                    count(3) == 1);
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
    }

    /// Returns the target of a link, or no bytes if the worker is too old to send it.
    byte[] linkTarget() throws FileFailure {
        if (!hasField(TARGET_FIELD)) return new byte[0];
        byte[] target = field(TARGET_FIELD).getBytes(StandardCharsets.ISO_8859_1);
        if (target.length > HomePath.MAX_BYTES) throw invalid();
        return target;
    }

    boolean consistsOf(String word) {
        return new String(payload, StandardCharsets.ISO_8859_1).equals(word);
    }

    HomePath path(int index) throws FileFailure {
        try {
            return HomePath.of(field(index).getBytes(StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
    }

    /// Returns a field that is a number and not negative.
    long count(int index) throws FileFailure {
        try {
            long count = Long.parseLong(field(index));
            if (count < 0) throw invalid();
            return count;
        } catch (NumberFormatException _) {
            throw invalid();
        }
    }

    boolean hasField(int index) {
        return index < fields().length;
    }

    private String[] fields() {
        return new String(payload, StandardCharsets.ISO_8859_1).split("\0", -1);
    }

    private String field(int index) throws FileFailure {
        String[] fields = fields();
        if (index >= fields.length) throw invalid();
        return fields[index];
    }

    static FileFailure invalid() {
        return new FileFailure(Reason.UNAVAILABLE, "the file operation returned an invalid response; try again");
    }
}
