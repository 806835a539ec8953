package org.carrel.peer.transport;

/// Signals that a peer's machine is up, but its Carrel process is not serving. The connection was refused, closed
/// early, or accepted without a response. Usually Carrel is restarting there while the sessions keep running.
///
/// If the machine itself does not respond, a plain `PeerUnreachableException` is thrown instead.
public final class PeerUnavailableException extends PeerUnreachableException {
    private final boolean slow;

    PeerUnavailableException(String message) {
        this(message, false);
    }

    PeerUnavailableException(String message, boolean slow) {
        super(message);
        this.slow = slow;
    }

    /// Returns whether the connection was accepted but the handshake timed out. In that case, either node may just
    /// be busy.
    public boolean isSlow() {
        return slow;
    }
}
