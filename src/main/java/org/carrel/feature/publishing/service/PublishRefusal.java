package org.carrel.feature.publishing.service;

/// Why something can't be done to a published app: a sentence for its publisher, with the next step.
public final class PublishRefusal extends Exception {
    private final int status;

    /// @param status as HTTP would say it: 400, 403, 404, 409, 413, 503 or 507
    public PublishRefusal(int status, String sentence) {
        super(sentence);
        this.status = status;
    }

    public int status() {
        return status;
    }

    public String sentence() {
        return String.valueOf(getMessage());
    }
}
