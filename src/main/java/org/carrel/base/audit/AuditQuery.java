package org.carrel.base.audit;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.Owner;
import org.carrel.base.audit.AuditLine.Mark;

/// Which entries of the audit log are wanted: the newest first.
/// @param user   who did it, or to whom it was done
/// @param whats  words of `Audit.What`; none: all
/// @param from   included
/// @param before not included
/// @param most   1 to `MOST`
public record AuditQuery(Optional<Owner> user, Set<String> whats, Instant from, Mark before, int most) {
    public static final int MOST = 500;
    /// where entries name the user to whom something was done
    private static final List<String> CONCERNED = List.of("user", "owner", "to");

    public AuditQuery {
        require(most >= 1 && most <= MOST, "an audit log query must request 1 to " + MOST + " entries");
        whats = Set.copyOf(whats);
    }

    public boolean wants(AuditLine line) {
        return !line.mark().time().isBefore(from)
                && line.mark().isBefore(before)
                && (whats.isEmpty() || whats.contains(line.what()))
                && user.filter(it -> !names(line, it.value())).isEmpty();
    }

    private static boolean names(AuditLine line, String name) {
        return line.who().equals(name)
                || CONCERNED.stream().map(line.more()::get).anyMatch(name::equals);
    }
}
