package org.carrel.domain.app;

/// What a variable of a published app holds. Never in a log, whatever is printed around it.
public record SecretValue(String value) {
    @Override
    public String toString() {
        return "(secret)";
    }
}
