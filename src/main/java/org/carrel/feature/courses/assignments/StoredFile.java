package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.jspecify.annotations.Nullable;

/// Where a handout or an archive is stored. The component names are stored and must not change.
/// @param stored the newest version of the course's storage that had the file, or null if none has had it
/// @param holder the staff member whose home got a copy, or null
/// @param erased whether an administrator has deleted the file permanently
/// @param leftOut the first hidden files and links that the author's folder had
public record StoredFile(
        Instant expires,
        @Nullable HomeVersion stored,
        @Nullable AccountId holder,
        boolean erased,
        Latest<Problem> problem,
        Latest<List<String>> leftOut) {
    /// @param message why the last attempt to copy the file failed, or an empty string
    /// @param isMissing whether every place was searched without finding the file
    public record Problem(String message, boolean isMissing) {
        static final Problem NONE = new Problem("", false);
    }

    static StoredFile unknown(Instant expires) {
        return new StoredFile(expires, null, null, false, Latest.initial(Problem.NONE), Latest.initial(List.of()));
    }

    boolean isIn(HomeVersion storage) {
        return stored != null && !isLost() && !storage.replaces(stored);
    }

    /// COMPAT(0.10.0): A missing file that the course never had is not lost: Carrel 0.10.0 gave it to a user, who was
    /// free to move it.
    boolean isLost() {
        return stored != null && problem.value().isMissing();
    }

    StoredFile storedIn(HomeVersion storage) {
        return new StoredFile(expires, storage, holder, erased, problem, leftOut);
    }

    StoredFile heldBy(AccountId account) {
        return new StoredFile(expires, stored, account, erased, problem, leftOut);
    }

    StoredFile erase() {
        return new StoredFile(expires, stored, holder, true, problem, leftOut);
    }

    StoredFile withProblem(Problem next, String writer) {
        return new StoredFile(expires, stored, holder, erased, problem.set(next, writer), leftOut);
    }

    StoredFile withLeftOut(List<String> names, String writer) {
        return new StoredFile(expires, stored, holder, erased, problem, leftOut.set(names, writer));
    }

    StoredFile merged(StoredFile other) {
        return new StoredFile(
                expires,
                Stream.of(stored, other.stored)
                        .filter(Objects::nonNull)
                        .reduce(HomeVersion::max)
                        .orElse(null),
                Stream.of(holder, other.holder)
                        .filter(Objects::nonNull)
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                erased || other.erased,
                problem.merged(other.problem),
                leftOut.merged(other.leftOut));
    }
}
