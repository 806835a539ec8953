package org.carrel.peer.transport;

import java.io.IOException;

/// A call got no response: the connection could not be made, was lost, or timed out. A node that responds with an
/// error, or whose certificate is rejected, is not unreachable.
public sealed class PeerUnreachableException extends IOException permits PeerUnavailableException {
    public PeerUnreachableException(String message) {
        super(message);
    }

    PeerUnreachableException(String message, Throwable cause) {
        super(message, cause);
    }
}
