package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// A machine-readable error response (RFC 9457).
/// @param type `about:blank`, or `urn:carrel:` followed by a stable error code
/// @param detail a message that explains the error and what to do
/// @param request the request ID that appears in the log
/// @param ticket the ticket of a queued caller. To stay in the queue, the caller must repeat the request with this
///     ticket within 60 seconds
/// @param position the queue position; 1 is next
/// @param expected the estimated remaining wait, if known
/// @param instead the sessions that the caller could stop to get below a session limit
/// @param again when the caller's exhausted quota resets
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Problem(
        String type,
        String title,
        int status,
        @Nullable String detail,
        @Nullable String request,
        @Nullable String ticket,
        @Nullable Integer position,
        @Nullable WaitInfo expected,
        @Nullable List<OwnSession> instead,
        @Nullable Instant again,
        @Nullable Message detailMessage) {
    public Problem(String title, int status) {
        this("about:blank", title, status, null, null, null, null, null, null, null, null);
    }

    public Problem(String type, String title, int status, Message detail, @Nullable String request) {
        this(type, title, status, detail.text(), request, null, null, null, null, null, detail.toField());
    }

    public Problem waiting(String withTicket, @Nullable Integer at, @Nullable WaitInfo expected) {
        return new Problem(type, title, status, detail, request, withTicket, at, expected, null, null, detailMessage);
    }

    public Problem limited(List<OwnSession> own, @Nullable Instant from) {
        return new Problem(type, title, status, detail, request, null, null, null, own, from, detailMessage);
    }

    /// @param since the time at which the session started
    public record OwnSession(String id, String app, String name, Instant since) {}
}
