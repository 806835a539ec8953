package org.carrel.config.detection;

/// The directory can't be published as it is. The message says what to change.
public final class UnpublishableException extends Exception {
    UnpublishableException(String sentence) {
        super(sentence);
    }
}
