package org.carrel.peer.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.file.TextFile;
import org.carrel.domain.membership.Candidate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads peer addresses from an externally maintained file. The file has one address per line, and `#` starts a
/// comment. It is limited to 1000 addresses and 100 kB, and is reloaded when its modification time changes. This class
/// is not thread-safe.
public final class PeersFile {
    private static final Logger log = LoggerFactory.getLogger(PeersFile.class);
    static final int MAX_CANDIDATES = 1_000;
    private static final int MAX_FILE_BYTES = 100_000;

    private final Path file;
    private Optional<FileTime> lastModified = Optional.empty();
    private List<Candidate> last = List.of();
    private boolean failureLogged;

    /// An invalid line.
    /// @param line the line number, starting at 1
    /// @param message a description of the problem
    public record Fault(int line, String message) {}

    /// The parsed contents of a peers file.
    /// @param faults the invalid lines that were ignored, at most `MAX_CANDIDATES`
    public record Lines(List<Candidate> candidates, List<Fault> faults) {}

    PeersFile(Path file) {
        this.file = file;
    }

    /// Returns the addresses in the file. If the file cannot be read, returns the previous result.
    List<Candidate> candidates() {
        try {
            FileTime time = Files.getLastModifiedTime(file);
            if (lastModified.filter(time::equals).isEmpty()) {
                last = read();
                lastModified = Optional.of(time);
                log.info("peers file loaded file={} candidates={}", file, last.size());
            }
            failureLogged = false;
        } catch (IOException unreadable) {
            if (!failureLogged) log.warn("could not read the peers file file={} cause={}", file, unreadable.toString());
            failureLogged = true;
        }
        return last;
    }

    private List<Candidate> read() throws IOException {
        Lines lines = read(file);
        for (Fault fault : lines.faults())
            log.warn(
                    "ignored an invalid line in the peers file file={} line={} cause=\"{}\"",
                    file,
                    fault.line(),
                    fault.message());
        return lines.candidates();
    }

    public static Lines read(Path file) throws IOException {
        List<Candidate> found = new ArrayList<>();
        List<Fault> faults = new ArrayList<>();
        int number = 0;
        for (String line : TextFile.readLeniently(file, MAX_FILE_BYTES).lines().toList()) {
            number++;
            String address = line.replaceFirst("#.*", "").strip();
            if (address.isEmpty() || found.size() >= MAX_CANDIDATES) continue;
            try {
                found.add(Candidate.of(address));
            } catch (IllegalArgumentException invalid) {
                if (faults.size() < MAX_CANDIDATES) faults.add(new Fault(number, String.valueOf(invalid.getMessage())));
            }
        }
        return new Lines(List.copyOf(found), List.copyOf(faults));
    }
}
