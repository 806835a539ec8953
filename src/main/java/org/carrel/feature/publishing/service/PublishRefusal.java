package org.carrel.feature.publishing.service;

/// Thrown when an operation on a published app is refused. The message tells the publisher the reason and what to do.
public final class PublishRefusal extends Exception {
    private final int status;

    /// @param status the corresponding HTTP status: 400, 403, 404, 409, 413, 503 or 507
    public PublishRefusal(int status, String reason) {
        super(reason);
        this.status = status;
    }

    public static PublishRefusal badRequest(String reason) {
        return new PublishRefusal(400, reason);
    }

    public static PublishRefusal conflict(String reason) {
        return new PublishRefusal(409, reason);
    }

    public int status() {
        return status;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
