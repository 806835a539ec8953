package org.carrel.feature.fronts.service;

/// The reason why a TCP front closed or refused a connection.
public enum FrontCloseReason {
    CLIENT("the client closed the connection"),
    /// The R process or its node stopped.
    SERVER("the server closed the connection"),
    IDLE("the connection reached the idle timeout"),
    DISPLACED("the connection was idle while other clients were waiting"),
    STALLED("the client stopped reading responses for too long"),
    AGE("the connection reached its maximum lifetime"),
    STOPPED("the service replica was stopped"),
    ADDRESS("the client's address is not listed in the setting `allow`"),
    /// The client did not use TLS, presented an untrusted certificate or timed out.
    HANDSHAKE("the TLS handshake failed"),
    /// The client sent no valid token in time, or the user is not allowed to use the app.
    UNPROVED("the client failed to authenticate or is not authorized"),
    CROWDED("too many connections"),
    PER_CLIENT("the client's address has reached the `per-client` connection limit"),
    /// The token was revoked, or the user was removed or lost access to the app.
    REVOKED("the client's token or permission is no longer valid"),
    UNAVAILABLE("timed out waiting for a service replica with free capacity"),
    /// A message was too long, or a forbidden command arrived while a response was pending.
    PROTOCOL("the client violated the protocol"),
    CLOSING("the gateway is shutting down");

    private final String message;

    FrontCloseReason(String message) {
        this.message = message;
    }

    public String message() {
        return message;
    }
}
