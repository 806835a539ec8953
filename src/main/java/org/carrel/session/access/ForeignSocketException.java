package org.carrel.session.access;

import java.io.IOException;

/// Thrown when an unexpected system user listens on a session's socket. The message names the actual and the expected
/// user.
public final class ForeignSocketException extends IOException {
    public ForeignSocketException(String message) {
        super(message);
    }
}
