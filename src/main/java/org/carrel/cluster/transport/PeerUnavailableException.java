package org.carrel.cluster.transport;

/// Signals that a machine is up but its Carrel process is not serving. The process refused the connection, closed it
/// before responding, or accepts connections but does not respond yet. Usually Carrel is restarting while its sessions
/// keep running. This exception is not used for a machine that does not respond at all.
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
