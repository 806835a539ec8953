package org.carrel.gateway.http1;

/// Thrown when an HTTP message is malformed, ambiguous or over a limit. Unauthenticated clients can trigger this
/// exception as often as they like, so it avoids the cost of a stack trace.
public final class BadMessageException extends Exception {
    private final int status;
    private final String reason;

    /// @param reason an explanation for the sender, which must never quote the received data
    public BadMessageException(int status, String reason) {
        super(reason, null, false, false);
        this.status = status;
        this.reason = reason;
    }

    /// Returns the status for the client's error response. If the bad message was an app's response, 502 is sent
    /// instead.
    public int status() {
        return status;
    }

    public String reason() {
        return reason;
    }

    static BadMessageException bad(String reason) {
        return new BadMessageException(400, reason);
    }
}
