package org.carrel.web.rest;

import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.http.RequestId;

/// Creates and parses the tickets that clients present to keep their queue position. A ticket is the ID of the first
/// request, restricted to URL-safe characters.
public final class QueueTickets {
    private static final Pattern TICKET_PATTERN = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /// Matches the request IDs that a gateway generates. See `gateway/Loop`.
    private static final Pattern REQUEST_ID_PATTERN = Pattern.compile("[0-9a-f]{10}[0-9a-z]{1,13}");

    private QueueTickets() {}

    public static RequestId of(RequestId first) {
        return new RequestId(first.value().replaceAll("[^A-Za-z0-9._-]", "-"));
    }

    /// Parses a ticket, or returns empty if the text cannot be a ticket.
    public static Optional<RequestId> parse(String text) {
        return TICKET_PATTERN.matcher(text).matches() ? Optional.of(new RequestId(text)) : Optional.empty();
    }

    /// Parses a ticket strictly, for places where the text could instead be an app's own parameter. Such a value
    /// must not be mistaken for a ticket, because a ticket starts a session only once.
    /// @return empty if the text does not look like a generated request ID
    public static Optional<RequestId> parseStrictly(String text) {
        return REQUEST_ID_PATTERN.matcher(text).matches() ? parse(text) : Optional.empty();
    }
}
