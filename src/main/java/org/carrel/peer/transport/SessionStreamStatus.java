package org.carrel.peer.transport;

import java.util.Optional;

/// The one-byte response to a stream header. `OPEN` is followed by the workload's data. Every other status ends the
/// stream.
public enum SessionStreamStatus {
    OPEN(0, "the connection is open"),
    NOT_YET(1, "the session is not ready yet"),
    GONE(2, "the session has ended"),
    /// The session does not exist or belongs to another user.
    ABSENT(3, "this user has no such session"),
    BAD(4, "the stream header is invalid"),
    SILENT(5, "the session is not accepting connections"),
    FOREIGN(6, "the session's socket belongs to another user"),
    FULL(7, "too many concurrent connections"),
    BROKEN(8, "internal error on the session's node"),
    ROLE(9, "this node's certificate does not grant the gateway role"),
    /// The response to a request for a capacity notification.
    ROOM(10, "the service may have free capacity again; retry the connection");

    private final int code;
    private final String message;

    SessionStreamStatus(int code, String message) {
        this.code = code;
        this.message = message;
    }

    int code() {
        return code;
    }

    public String message() {
        return message;
    }

    static Optional<SessionStreamStatus> of(int code) {
        for (SessionStreamStatus status : values()) if (status.code == code) return Optional.of(status);
        return Optional.empty();
    }
}
