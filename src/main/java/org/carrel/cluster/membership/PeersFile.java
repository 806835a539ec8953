package org.carrel.cluster.membership;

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

/// Candidates in a file that somebody else writes: one a line, `#` begins a comment, at most 1000 and 100
/// kB. Read again whenever its time of change is another. One thread.
public final class PeersFile {
    private static final Logger log = LoggerFactory.getLogger(PeersFile.class);
    static final int CANDIDATES_MOST = 1_000;
    private static final int BYTES_MOST = 100_000;

    private final Path file;
    private Optional<FileTime> readOf = Optional.empty();
    private List<Candidate> last = List.of();
    private boolean complained;

    /// @param line from 1
    /// @param what a sentence
    public record Fault(int line, String what) {}

    /// @param faults lines that are passed over, at most as many as candidates
    public record Lines(List<Candidate> candidates, List<Fault> faults) {}

    PeersFile(Path file) {
        this.file = file;
    }

    /// A file that can't be read says the same as before.
    List<Candidate> candidates() {
        try {
            FileTime time = Files.getLastModifiedTime(file);
            if (readOf.filter(time::equals).isEmpty()) {
                last = read();
                readOf = Optional.of(time);
                log.info("peers file loaded file={} candidates={}", file, last.size());
            }
            complained = false;
        } catch (IOException unreadable) {
            if (!complained) log.warn("could not read the peers file file={} cause={}", file, unreadable.toString());
            complained = true;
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
                    fault.what());
        return lines.candidates();
    }

    public static Lines read(Path file) throws IOException {
        List<Candidate> found = new ArrayList<>();
        List<Fault> faults = new ArrayList<>();
        int number = 0;
        for (String line : TextFile.readPlain(file, BYTES_MOST).lines().toList()) {
            number++;
            String word = line.replaceFirst("#.*", "").strip();
            if (word.isEmpty() || found.size() >= CANDIDATES_MOST) continue;
            try {
                found.add(Candidate.of(word));
            } catch (IllegalArgumentException unfit) {
                if (faults.size() < CANDIDATES_MOST) faults.add(new Fault(number, String.valueOf(unfit.getMessage())));
            }
        }
        return new Lines(List.copyOf(found), List.copyOf(faults));
    }
}
