package org.carrel.domain.app;

/// The value of a secret environment variable. `toString` hides the value, so that it never appears in a log.
public record SecretValue(String value) {
    @Override
    public String toString() {
        return "(secret)";
    }
}
