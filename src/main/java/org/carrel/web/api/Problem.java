package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An error for programs. Source: RFC 9457.
/// @param type   `about:blank`, or `urn:carrel:` and a word that programs may depend on
/// @param detail a sentence with the next step
/// @param request id of the request, as in the log
/// @param ticket  of who waits: ask again with it within 60 s to keep the place
/// @param position in line; 1 is next
/// @param expected how long it will take yet, when that is known
/// @param instead  of who has as many sessions as allowed: the own ones of which one may be ended
/// @param again    when it is allowed again by itself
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
        @Nullable Instant again) {
    public Problem(String type, String title, int status, @Nullable String detail, @Nullable String request) {
        this(type, title, status, detail, request, null, null, null, null, null);
    }

    public Problem waiting(String withTicket, @Nullable Integer at, @Nullable WaitInfo expected) {
        return new Problem(type, title, status, detail, request, withTicket, at, expected, null, null);
    }

    public Problem limited(List<OwnSession> own, @Nullable Instant from) {
        return new Problem(type, title, status, detail, request, null, null, null, own, from);
    }

    /// @param since it began
    public record OwnSession(String id, String app, String name, Instant since) {}
}
