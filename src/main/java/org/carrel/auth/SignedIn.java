package org.carrel.auth;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// The content of a sign-in cookie whose signature has been verified. The serialized form joins the fields with `|`,
/// which no field contains.
/// @param login the random ID of the sign-in, which may end with the marker of a `ProviderSession`. The ID is kept when
///     the cookie is renewed, and is revoked on sign-out
/// @param stamp the account's stamp at the time of the sign-in
/// @param authenticatedAt when the user authenticated
/// @param issued when this cookie was created
/// @param audience the portal, session or service for which the cookie is valid
/// @param origin the corresponding web origin, or `""`
record SignedIn(
        Owner user,
        String login,
        String stamp,
        Instant authenticatedAt,
        Instant issued,
        Instant expires,
        Origin audience,
        String origin) {
    /// Distinguishes a service from a session, because no session ID starts with this character.
    private static final String SERVICE_PREFIX = "@";

    private static final String CONTENT_HOST = "*";

    SignedIn withIssued(Instant time) {
        return new SignedIn(user, login, stamp, authenticatedAt, time, expires, audience, origin);
    }

    String text() {
        return String.join(
                "|",
                user.value(),
                login,
                stamp,
                Long.toString(authenticatedAt.getEpochSecond()),
                Long.toString(issued.getEpochSecond()),
                Long.toString(expires.getEpochSecond()),
                formatAudience(audience),
                origin);
    }

    private static String formatAudience(Origin audience) {
        return switch (audience) {
            case Origin.OfPortal _, Origin.BelowPortal _ -> "";
            case Origin.OfContentHost _ -> CONTENT_HOST;
            case Origin.OfSession(var id) -> id.value();
            case Origin.OfService(var app) -> SERVICE_PREFIX + app;
        };
    }

    private static Origin audience(String encoded) {
        if (encoded.isEmpty()) return Origin.PORTAL;
        if (encoded.equals(CONTENT_HOST)) return Origin.CONTENT_HOST;
        return encoded.startsWith(SERVICE_PREFIX)
                ? new Origin.OfService(new AppId(encoded.substring(SERVICE_PREFIX.length())))
                : new Origin.OfSession(new SessionId(encoded));
    }

    /// Parses the output of `text()`. Returns empty if another Carrel version wrote the text in a different format.
    static Optional<SignedIn> parse(String text) {
        String[] parts = text.split("\\|", -1);
        if (parts.length != 8) return Optional.empty();
        try {
            return Optional.of(new SignedIn(
                    Owner.parse(parts[0]),
                    parts[1],
                    parts[2],
                    Instant.ofEpochSecond(Long.parseLong(parts[3])),
                    Instant.ofEpochSecond(Long.parseLong(parts[4])),
                    Instant.ofEpochSecond(Long.parseLong(parts[5])),
                    audience(parts[6]),
                    parts[7]));
        } catch (IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }
}
