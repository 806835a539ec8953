package org.carrel.web.rest;

import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.http.RequestId;

/// What somebody who waits in line shows to keep the place: the id of the first request, in letters that addresses
/// bear.
public final class QueueTickets {
    private static final Pattern SHAPE = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /// As a gateway makes the ids of requests. Source: `gateway/Loop`
    private static final Pattern GIVEN = Pattern.compile("[0-9a-f]{10}[0-9a-z]{1,13}");

    private QueueTickets() {}

    public static RequestId of(RequestId first) {
        return new RequestId(first.value().replaceAll("[^A-Za-z0-9._-]", "-"));
    }

    /// @return empty for what was never given out
    public static Optional<RequestId> read(String text) {
        return SHAPE.matcher(text).matches() ? Optional.of(new RequestId(text)) : Optional.empty();
    }

    /// Where an app may have words of its own: what begins a session as a ticket begins it only once.
    /// @return empty for what doesn't look like one
    public static Optional<RequestId> recognize(String text) {
        return GIVEN.matcher(text).matches() ? read(text) : Optional.empty();
    }
}
