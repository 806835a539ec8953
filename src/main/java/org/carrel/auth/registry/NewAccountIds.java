package org.carrel.auth.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;

/// Generates the IDs of new accounts. COMPAT(c597d6f5): An ID is derived from fields that earlier Carrel versions also
/// store, so replication through an older node preserves the ID.
///
/// For a user of an identity provider, every gateway derives the same ID. Two simultaneous first sign-ins therefore
/// create only one account. For other users, random digits in the creation time make the ID unique.
public final class NewAccountIds {
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final int HASH_LENGTH = 16;

    private NewAccountIds() {}

    /// Returns the creation time for a new account. The digits below the millisecond come from the salt, and are
    /// never all zero.
    /// @param salt a value that differs between nodes
    static Instant creationTime(Instant now, int salt) {
        return now.truncatedTo(ChronoUnit.MILLIS).plusNanos(1 + Math.floorMod(salt, NANOS_PER_MILLI - 1));
    }

    /// Returns the ID of an account. A creation time in whole milliseconds means that the account was created by an
    /// earlier version or imported from a users file. The ID of such an account depends only on its name and
    /// generation.
    public static AccountId of(UserId name, int generation, Instant since, Optional<Subject> subject) {
        if (since.get(ChronoField.NANO_OF_SECOND) % NANOS_PER_MILLI == 0) return AccountId.derived(name, generation);
        String origin = subject.map(it -> it.provider() + " " + it.id()).orElseGet(since::toString);
        String hash = UUID.nameUUIDFromBytes((generation + " " + origin).getBytes(UTF_8))
                .toString()
                .replace("-", "");
        return new AccountId(name + "~" + hash.substring(hash.length() - HASH_LENGTH));
    }
}
