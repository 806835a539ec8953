package org.carrel.base.mail;

import java.io.IOException;

/// An email was not sent, but a later attempt may succeed. The server was unreachable, was busy, or responded with a
/// 4xx code (RFC 5321, section 4.2.1).
public final class TemporaryMailException extends IOException {
    public TemporaryMailException(String message) {
        super(message);
    }
}
