package org.carrel.feature.slurm;

import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.protocol.SlurmCommand;

/// One of Carrel's jobs in the output of squeue.
/// @param account the system account that owns the job
/// @param exitStatus the exit code, or 128 plus the signal number
/// @param ahead the number of jobs that wait for the same partition and have a higher priority
record SlurmJobRow(
        SessionId session,
        long number,
        String account,
        String state,
        List<String> partitions,
        String reason,
        Optional<Instant> start,
        Optional<Instant> end,
        int exitStatus,
        String comment,
        OptionalInt ahead) {
    private static final int COLUMNS = 11;
    /// Jobs with other reasons are held, or wait behind a limit, so later jobs can pass them.
    private static final Pattern IN_LINE = Pattern.compile("None|Priority|Resources|Nodes required for job.*");

    /// @throws IOException if the output has an unknown format, which must not be mistaken for an empty queue
    static List<SlurmJobRow> parse(String output, SlurmCommand.ListJobs command, SlurmJobNames names)
            throws IOException {
        if (!output.isBlank() && !output.contains("|" + command.marker() + "|"))
            throw new IOException(
                    "the output of squeue has an unknown format; a wrapper script must keep SQUEUE_FORMAT2"
                            + " and must not set SQUEUE_FORMAT");
        List<SlurmJobRow> rows = new ArrayList<>();
        Map<String, Integer> waiting = new HashMap<>();
        output.lines()
                .map(line -> line.split("\\|", COLUMNS))
                .filter(cells -> cells.length == COLUMNS && cells[1].equals(command.marker()))
                .forEach(cells -> {
                    List<String> partitions = SlurmQueries.list(cells[4]);
                    OptionalInt ahead = OptionalInt.empty();
                    if (!command.isOwnOnly()
                            && cells[3].equals("PENDING")
                            && IN_LINE.matcher(cells[8]).matches())
                        for (String partition : partitions)
                            ahead = OptionalInt.of(waiting.merge(partition, 1, Integer::sum) - 1);
                    Optional<SessionId> session = names.session(cells[9]);
                    if (session.isPresent() && cells[0].matches("\\d{1,18}"))
                        rows.add(new SlurmJobRow(
                                session.get(),
                                Long.parseLong(cells[0]),
                                cells[2],
                                cells[3],
                                partitions,
                                cells[8],
                                time(cells[5]),
                                time(cells[6]),
                                exitStatus(cells[7]),
                                cells[10],
                                ahead));
                });
        // A job that a user submits from within a session can inherit its name. The session's own job is the oldest.
        rows.sort(Comparator.comparingLong(SlurmJobRow::number));
        return rows;
    }

    /// Parses `CODE:SIGNAL`, or the raw status of wait(2) that older versions of squeue print.
    static int exitStatus(String text) {
        if (!text.matches("\\d{1,9}(:\\d{1,3})?")) return 1;
        String[] parts = text.split(":", -1);
        int first = Integer.parseInt(parts[0]);
        int signal = parts.length == 2 ? Integer.parseInt(parts[1]) : first & 0x7f;
        if (signal != 0) return 128 + signal;
        return parts.length == 2 ? first : (first >> 8) & 0xff;
    }

    /// Returns empty for words such as `N/A`, `NONE` and `Unknown`.
    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(Instant.parse(text.matches(".*T[\\d:]{8}") ? text + "Z" : text));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    boolean hasEnded() {
        return SlurmJobStates.end(state, exitStatus, reason, comment).isPresent();
    }
}
