package org.carrel.cluster.transport;

import java.util.Optional;

/// The byte by which a door answers a preface. After `OPEN` follow the workload's bytes, after all others the end.
public enum Status {
    OPEN(0, "the connection is open"),
    NOT_YET(1, "the session is not ready yet"),
    GONE(2, "the session has ended"),
    /// no such session, or not this user's
    ABSENT(3, "this user has no such session"),
    BAD(4, "the stream header is invalid"),
    /// the workload accepts no connection
    SILENT(5, "the session is not accepting connections"),
    /// somebody else listens where the workload should
    FOREIGN(6, "the session's socket belongs to another user"),
    FULL(7, "too many concurrent connections"),
    BROKEN(8, "internal error on the session's node"),
    ROLE(9, "this node's certificate does not grant the gateway role"),
    /// to word that was left
    ROOM(10, "the service may have free capacity again; retry the connection");

    private final int code;
    private final String sentence;

    Status(int code, String sentence) {
        this.code = code;
        this.sentence = sentence;
    }

    int code() {
        return code;
    }

    public String sentence() {
        return sentence;
    }

    static Optional<Status> of(int code) {
        for (Status status : values()) if (status.code == code) return Optional.of(status);
        return Optional.empty();
    }
}
