package org.carrel.domain.sharing;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.carrel.domain.user.UserId;

/// A link that lets users join a session. The link's secret is not stored.
/// @param digest the SHA-256 hash of the secret, in hex
/// @param until when the link expires. Users who joined through the link lose access at the same time
/// @param places the maximum number of users who may use the link
/// @param taken the users who have used the link and cannot use it again. If the session's owner removes a user, that
///     user stays in this set
public record ShareLink(String digest, ShareRole role, Instant until, int places, Set<UserId> taken) {
    public static final int MAX_USERS = 20;
    private static final int ID_LENGTH = 12;

    public ShareLink {
        require(digest.matches("[0-9a-f]{64}"), "the digest of a share link must have 64 hex digits");
        require(
                places >= 1 && places <= MAX_USERS,
                "a share link must allow 1 to " + MAX_USERS + " people, not " + places);
        taken = Set.copyOf(taken);
    }

    /// Creates an unused link.
    public ShareLink(String digest, ShareRole role, Instant until, int places) {
        this(digest, role, until, places, Set.of());
    }

    /// Returns the ID by which the session's owner refers to the link.
    public String id() {
        return digest.substring(0, ID_LENGTH);
    }

    ShareLink takenBy(UserId user) {
        Set<UserId> more = new HashSet<>(taken);
        more.add(user);
        return new ShareLink(digest, role, until, places, more);
    }

    ShareLink without(UserId user) {
        Set<UserId> fewer = new HashSet<>(taken);
        fewer.remove(user);
        return new ShareLink(digest, role, until, places, fewer);
    }
}
