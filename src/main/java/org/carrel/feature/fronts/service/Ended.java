package org.carrel.feature.fronts.service;

/// Why a connection of a front came to its end, or never began.
public enum Ended {
    /// its client closed it
    CLIENT("the client closed the connection"),
    /// R ended, or its node
    SERVER("the server closed the connection"),
    IDLE("the connection reached the idle timeout"),
    DISPLACED("the connection was idle while other clients were waiting"),
    /// what R answered piled up, and none of it was taken
    STALLED("the client stopped reading responses for too long"),
    AGE("the connection reached its maximum lifetime"),
    /// its copy takes nobody any more
    STOPPED("the service replica was stopped"),
    /// from an address that may not
    ADDRESS("the client's address is not listed in the setting `allow`"),
    /// it spoke no TLS, showed a certificate that nobody vouches for, or took too long
    HANDSHAKE("the TLS handshake failed"),
    /// no token in time, or none that holds, or of somebody who isn't named
    UNPROVED("the client failed to authenticate or is not authorized"),
    CROWDED("too many connections"),
    /// its address has `per-client` already
    PER_CLIENT("the client's address has reached the `per-client` connection limit"),
    /// a token that was revoked, a user who was removed, or named no more
    REVOKED("the client's token or permission is no longer valid"),
    /// nothing was free in time
    UNAVAILABLE("timed out waiting for a service replica with free capacity"),
    /// a message that is too long, or a forbidden one in the middle of another
    PROTOCOL("the client violated the protocol"),
    CLOSING("the gateway is shutting down");

    private final String sentence;

    Ended(String sentence) {
        this.sentence = sentence;
    }

    public String sentence() {
        return sentence;
    }
}
