package org.carrel.feature.publishing.connect;

import java.io.IOException;

/// Thrown when a request body does not match its headers. The exception is thrown during reading, so that the reader
/// discards what it has received.
final class InvalidBodyException extends IOException {
    InvalidBodyException(String message) {
        super(message);
    }
}
