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
import org.carrel.launch.Contained;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What containers say, brought from the engine into the files where every session has its log. Nothing runs for
/// it: whoever reads a log has it brought up to date first. The file's time is that of its last line, by which the
/// next Carrel goes on. Source: Engine API v1.41, "Get container logs"; frames as in "Attach to a container",
/// "Stream format".
final class ContainerLogs {
    private static final Logger log = LoggerFactory.getLogger(ContainerLogs.class);
    private static final int FRAME_MOST = 1 << 20;
    /// The stream of the engine's own words: that it can't read on, as after a full disk. They have no time.
    private static final int OF_THE_ENGINE = 3;

    /// Up to where a log has been brought.
    /// @param last     of the last piece; several may share it, as those of a long line do
    /// @param pieces   of that time that were taken
    /// @param isBroken the engine has said why it can't read on, and says so each time
    private record Mark(Instant last, long pieces, boolean isBroken) {
        Mark with(Instant at) {
            return new Mark(at, at.equals(last) ? pieces + 1 : 1, isBroken);
        }
    }

    private final DockerApi dockerApi;
    private final Map<SessionId, Mark> marks = new ConcurrentHashMap<>();

    ContainerLogs(DockerApi dockerApi) {
        this.dockerApi = dockerApi;
    }

    /// An engine that doesn't answer, or has no such container: it stays as it is.
    void bringUpToDate(SessionId id, Path file) {
        if (!Files.exists(file)) return;
        marks.compute(id, (same, known) -> {
            try {
                return bring(id, file, known == null ? markOf(file) : known);
            } catch (DockerApi.Refused goneOrSilent) {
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
        marks.remove(id);
    }

    private static Mark markOf(Path file) throws IOException {
        return Files.size(file) == 0
                ? new Mark(Instant.EPOCH, 0, false)
                : new Mark(Files.getLastModifiedTime(file).toInstant(), Long.MAX_VALUE, false);
    }

    private Mark bring(SessionId id, Path file, Mark from) throws IOException {
        String since = from.last().getEpochSecond() + "."
                + String.format("%09d", from.last().getNano());
        Mark[] now = {from};
        try (OutputStream out =
                new BufferedOutputStream(Files.newOutputStream(file, StandardOpenOption.APPEND), 64 * 1024)) {
            dockerApi.read(
                    "/containers/" + Contained.name(id) + "/logs?stdout=1&stderr=1&timestamps=1&since=" + since,
                    bytes -> now[0] = copy(new DataInputStream(bytes), out, from));
        }
        if (!now[0].equals(from) && now[0].last().isAfter(Instant.EPOCH))
            Files.setLastModifiedTime(file, FileTime.from(now[0].last()));
        return now[0];
    }

    /// Each piece: 1 byte for the stream, 3 of nothing, 4 for the length, then time, a space and what was said.
    private static Mark copy(DataInputStream in, OutputStream out, Mark from) throws IOException {
        Mark mark = from;
        long skip = from.pieces();
        while (true) {
            int stream = in.read();
            if (stream < 0) return mark;
            in.skipNBytes(3);
            int length = in.readInt();
            if (length < 0 || length > FRAME_MOST)
                throw new IOException(
                        "the container engine sent a log frame with an invalid length of " + length + " bytes");
            byte[] piece = in.readNBytes(length);
            if (piece.length < length)
                throw new EOFException("the container's log stream ended in the middle of a frame");
            if (stream == OF_THE_ENGINE) {
                if (!mark.isBroken()) out.write(piece);
                mark = new Mark(mark.last(), mark.pieces(), true);
                continue;
            }
            int space = 0;
            while (space < length && piece[space] != ' ') space++;
            Instant at = time(new String(piece, 0, space, StandardCharsets.US_ASCII));
            if (at.isBefore(from.last()) || at.equals(from.last()) && skip-- > 0) continue;
            out.write(piece, space + 1, length - space - 1);
            mark = mark.with(at);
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
