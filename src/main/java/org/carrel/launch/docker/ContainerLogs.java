package org.carrel.launch.docker;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.ContainerSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies containers' output from the container engine to the sessions' log files. There is no background task; a log
/// is updated just before it is read.
///
/// A log file's modification time is set to the timestamp of its last line. When Carrel restarts, it resumes copying
/// from that time.
///
/// Source: Engine API v1.41, "Get container logs", with frames as in "Attach to a container", "Stream format".
final class ContainerLogs {
    private static final Logger log = LoggerFactory.getLogger(ContainerLogs.class);
    private static final int MAX_FRAME_BYTES = 1 << 20;
    /// The stream number of log frames that contain an error from the engine instead of container output. The
    /// engine sends such a frame if it cannot read the log, for example after the disk was full. These frames have
    /// no timestamp.
    private static final int ENGINE_ERROR_STREAM = 3;

    /// The position up to which a container's log has been copied.
    /// @param last the timestamp of the last copied frame
    /// @param frames how many copied frames have the timestamp `last`. For example, the parts of a long line share
    ///     a timestamp.
    /// @param isBroken whether the log file already contains the engine's message that the log is unreadable. The
    ///     engine repeats that message in every response.
    private record Cursor(Instant last, long frames, boolean isBroken) {
        Cursor with(Instant at) {
            return new Cursor(at, at.equals(last) ? frames + 1 : 1, isBroken);
        }
    }

    private final DockerApi dockerApi;
    private final Map<SessionId, Cursor> cursors = new ConcurrentHashMap<>();

    ContainerLogs(DockerApi dockerApi) {
        this.dockerApi = dockerApi;
    }

    /// Appends new output to the log. The file is unchanged if the engine is unreachable or the container does not
    /// exist.
    void update(SessionId id, Path file) {
        if (!Files.exists(file)) return;
        cursors.compute(id, (same, known) -> {
            try {
                return fetch(id, file, known == null ? cursorOf(file) : known);
            } catch (DockerApi.Refused unavailable) {
                return known;
            } catch (IOException e) {
                log.warn(
                        "could not copy the container's output to the session log session={} cause={}",
                        id,
                        e.toString());
                return known;
            }
        });
    }

    void forget(SessionId id) {
        cursors.remove(id);
    }

    private static Cursor cursorOf(Path file) throws IOException {
        return Files.size(file) == 0
                ? new Cursor(Instant.EPOCH, 0, false)
                : new Cursor(Files.getLastModifiedTime(file).toInstant(), Long.MAX_VALUE, false);
    }

    private Cursor fetch(SessionId id, Path file, Cursor from) throws IOException {
        String since = from.last().getEpochSecond() + "."
                + String.format("%09d", from.last().getNano());
        Cursor[] now = {from};
        try (OutputStream out =
                new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.APPEND), 64 * 1024)) {
            dockerApi.read(
                    "/containers/" + ContainerSpec.name(id) + "/logs?stdout=1&stderr=1&timestamps=1&since=" + since,
                    bytes -> now[0] = copy(new DataInputStream(bytes), out, from));
        }
        if (!now[0].equals(from) && now[0].last().isAfter(Instant.EPOCH))
            Files.setLastModifiedTime(file, FileTime.from(now[0].last()));
        return now[0];
    }

    /// Copies the new frames. Each frame has 1 byte for the stream, 3 bytes of padding and 4 bytes for the length,
    /// followed by a timestamp, a space and the output.
    private static Cursor copy(DataInputStream in, OutputStream out, Cursor from) throws IOException {
        Cursor cursor = from;
        long skip = from.frames();
        while (true) {
            int stream = in.read();
            if (stream < 0) return cursor;
            in.skipNBytes(3);
            int length = in.readInt();
            if (length < 0 || length > MAX_FRAME_BYTES)
                throw new IOException(
                        "the container engine sent a log frame with an invalid length of " + length + " bytes");
            byte[] frame = in.readNBytes(length);
            if (frame.length < length)
                throw new EOFException("the container's log stream ended in the middle of a frame");
            if (stream == ENGINE_ERROR_STREAM) {
                if (!cursor.isBroken()) out.write(frame);
                cursor = new Cursor(cursor.last(), cursor.frames(), true);
                continue;
            }
            int space = 0;
            while (space < length && frame[space] != ' ') space++;
            Instant at = time(new String(frame, 0, space, StandardCharsets.US_ASCII));
            if (at.isBefore(from.last()) || at.equals(from.last()) && skip-- > 0) continue;
            out.write(frame, space + 1, length - space - 1);
            cursor = cursor.with(at);
        }
    }

    private static Instant time(String text) throws IOException {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException none) {
            throw new IOException("the container engine sent a log frame without a timestamp", none);
        }
    }
}
