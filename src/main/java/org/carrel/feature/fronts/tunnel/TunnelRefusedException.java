package org.carrel.feature.fronts.tunnel;

import java.io.IOException;

/// The gateway, or a proxy before it, answered that this connection may not be.
public final class TunnelRefusedException extends IOException {
    private final int status;
    private final String why;

    /// @param status of HTTP
    TunnelRefusedException(int status, String why) {
        super(why);
        this.status = status;
        this.why = why;
    }

    /// a sentence
    public String why() {
        return why;
    }

    public int status() {
        return status;
    }
}
