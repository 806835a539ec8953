package org.carrel.peer.transport;

import java.io.IOException;

/// Signals that a connection to a session was refused with a status other than `OPEN`.
public final class StreamRefusedException extends IOException {
    private final SessionStreamStatus status;

    StreamRefusedException(SessionStreamStatus status) {
        super(status.message());
        this.status = status;
    }

    public SessionStreamStatus status() {
        return status;
    }
}
