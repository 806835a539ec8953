package org.carrel.base.audit;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Map;

/// An entry as it is read from an audit log, which a newer version may have written.
/// @param what as `Audit.What` words it
/// @param who  empty when nobody is known
public record AuditLine(Mark mark, String what, String who, String outcome, Map<String, String> more) {
    /// Where an entry stands among those of all machines, whatever is written later and wherever its file has moved.
    /// @param digest of its line: tells entries of one instant apart
    public record Mark(Instant time, int digest) implements Comparable<Mark> {
        private static final Comparator<Mark> ORDER =
                Comparator.comparing(Mark::time).thenComparingInt(Mark::digest);

        /// Before all entries of this instant.
        public static Mark at(Instant time) {
            return new Mark(time, Integer.MIN_VALUE);
        }

        /// Reads what `text` wrote.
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
