package org.carrel.domain.sharing;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.carrel.domain.user.UserId;

/// A link by which users come into a session, without the secret in it.
/// @param digest SHA-256 of that secret, in hex
/// @param until  when it ends, and with it the stay of who came by it
/// @param places how many people may come by it
/// @param taken  who has. Somebody whom the owner sent away still counts, and so doesn't come again
public record ShareLink(String digest, ShareRole role, Instant until, int places, Set<UserId> taken) {
    public static final int PLACES_MOST = 20;
    private static final int ID_LENGTH = 12;

    public ShareLink {
        require(digest.matches("[0-9a-f]{64}"), "the digest of a share link must have 64 hex digits");
        require(
                places >= 1 && places <= PLACES_MOST,
                "a share link must allow 1 to " + PLACES_MOST + " people, not " + places);
        taken = Set.copyOf(taken);
    }

    /// a new one
    public ShareLink(String digest, ShareRole role, Instant until, int places) {
        this(digest, role, until, places, Set.of());
    }

    /// by which its owner names it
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
