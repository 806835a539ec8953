package org.carrel.base.http;

/// Identifies a request in logs. Repeating a request with the same ID is harmless.
/// @param value 1 to 64 visible ASCII characters
public record RequestId(String value) {
    @Override
    public String toString() {
        return value;
    }
}
