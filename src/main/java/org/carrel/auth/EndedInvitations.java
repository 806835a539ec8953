package org.carrel.auth;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.carrel.auth.Tokens.Stored;

/// Links for many that were ended before their time, by the group they lead into.
///
/// Each end stands among revoked tokens, as one that nobody ever had, `invitations-<group>-<millisecond>`: so all
/// gateways hear of it, and keep it until the last of those links would have expired.
public final class EndedInvitations {
    private static final String PREFIX = "invitations-";
    /// of the group's digest, so that the whole is as long as that of a token
    private static final int GROUP = 17;
    /// can't be a user's name
    private static final String NOBODY = "nobody";

    private final Tokens tokens;
    private final InstantSource clock;

    EndedInvitations(Tokens tokens, InstantSource clock) {
        this.tokens = tokens;
        this.clock = clock;
    }

    /// Those that were made until now.
    /// @param life the longest that such a link has
    public void end(String group, Duration life) throws IOException {
        Instant now = clock.instant();
        Instant created = now.truncatedTo(ChronoUnit.SECONDS);
        tokens.learn(
                List.of(),
                List.of(new Stored(
                        about(group) + now.toEpochMilli(), NOBODY, List.of(), created, now.plus(life), null)));
    }

    public boolean isOver(String group, Instant made) {
        String about = about(group);
        return tokens.revoked(about)
                .anyMatch(digest -> made.toEpochMilli() <= Long.parseLong(digest.substring(about.length())));
    }

    private static String about(String group) {
        return PREFIX + Secrets.digest(group).substring(0, GROUP) + "-";
    }
}
