package org.carrel.peer.transport;

import java.io.IOException;

/// A node of this cluster responded to a call with an error status. The connection to that node still works.
public final class ErrorResponse extends IOException {
    private final int status;

    ErrorResponse(int status, String body) {
        super("the node responded with status " + status + ": " + body);
        this.status = status;
    }

    /// Whether the node's version does not have this call.
    public boolean isUnknownCall() {
        return status == 404;
    }
}
