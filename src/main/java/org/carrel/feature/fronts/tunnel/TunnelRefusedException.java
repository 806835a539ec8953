package org.carrel.feature.fronts.tunnel;

import java.io.IOException;

/// Thrown when the gateway or an HTTP proxy refuses a tunnel connection.
public final class TunnelRefusedException extends IOException {
    private final int status;
    private final String reason;

    /// @param status the HTTP status code
    TunnelRefusedException(int status, String reason) {
        super(reason);
        this.status = status;
        this.reason = reason;
    }

    /// Returns a human-readable explanation of the refusal.
    public String reason() {
        return reason;
    }

    public int status() {
        return status;
    }
}
