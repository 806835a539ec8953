package org.carrel.base.audit;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Map;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// An entry that was read from an audit log. The entry may come from a newer version of Carrel.
/// @param what the event type, in the text form of `Audit.EventType`
/// @param who the actor, or an empty string if unknown
public record AuditLine(
        Mark mark,
        String what,
        String who,
        String outcome,
        Map<String, String> more,
        @Nullable Message reasonMessage) {
    /// The position of an entry in the combined logs of all nodes. It is not affected by later entries or by moving
    /// the log file.
    /// @param digest a hash of the entry's line, which orders entries that have the same time
    public record Mark(Instant time, int digest) implements Comparable<Mark> {
        private static final Comparator<Mark> ORDER =
                Comparator.comparing(Mark::time).thenComparingInt(Mark::digest);

        /// Returns the position before all entries with the given time.
        public static Mark at(Instant time) {
            return new Mark(time, Integer.MIN_VALUE);
        }

        /// Parses the format that `text` produces.
        public static Mark parse(String text) {
            String wanted = "must be the value of the 'older' field in a previous response";
            String[] parts = text.split("_", -1);
            require(parts.length == 2, wanted);
            try {
                return new Mark(Instant.parse(parts[0]), Integer.parseUnsignedInt(parts[1], 16));
            } catch (DateTimeParseException | NumberFormatException wrong) {
                throw new IllegalArgumentException(wanted, wrong);
            }
        }

        public String text() {
            return time + "_" + Integer.toHexString(digest);
        }

        public boolean isBefore(Mark other) {
            return compareTo(other) < 0;
        }

        @Override
        public int compareTo(Mark other) {
            return ORDER.compare(this, other);
        }
    }
}
