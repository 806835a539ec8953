package org.carrel.base.http;

import java.io.IOException;

/// Thrown when a request body exceeds its limit. It results in status 413 unless the handler sends a more specific
/// response.
public final class BodyTooLargeException extends IOException {
    public BodyTooLargeException(long maxBytes) {
        super("the request body is larger than the limit of " + maxBytes + " bytes");
    }
}
