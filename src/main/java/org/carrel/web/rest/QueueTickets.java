package org.carrel.web.rest;

import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.http.RequestId;

/// Creates and parses queue tickets. A waiting client sends its ticket with each retry to keep its queue position. The
/// ticket is the ID of the client's first request, restricted to URL-safe characters.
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

    /// Parses a ticket from a query parameter that may belong to the app instead. A ticket can start only one
    /// session. If the app's value were taken for a ticket, a link with that value would therefore work only once.
    /// @return empty if the text does not look like a generated request ID
    public static Optional<RequestId> parseStrictly(String text) {
        return REQUEST_ID_PATTERN.matcher(text).matches() ? parse(text) : Optional.empty();
    }
}
