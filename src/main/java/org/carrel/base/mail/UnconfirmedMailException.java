package org.carrel.base.mail;

import java.io.IOException;

/// The server received a whole email, but neither confirmed nor refused it. The email has probably been
/// delivered, so it must not be sent again.
public final class UnconfirmedMailException extends IOException {
    public UnconfirmedMailException(String message) {
        super(message);
    }
}
