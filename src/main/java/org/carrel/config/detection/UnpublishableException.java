package org.carrel.config.detection;

/// Thrown if a directory cannot be published. The message tells the publisher what to change.
public final class UnpublishableException extends Exception {
    UnpublishableException(String message) {
        super(message);
    }
}
