package org.carrel.peer.transport;

import java.io.IOException;

/// Signals that the certificate of the called node lacks the role required to answer the request.
public final class MissingPeerRoleException extends IOException {
    MissingPeerRoleException(String message) {
        super(message);
    }
}
