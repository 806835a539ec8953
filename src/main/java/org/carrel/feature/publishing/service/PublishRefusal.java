package org.carrel.feature.publishing.service;

import org.carrel.domain.text.Message;

/// Thrown when an operation on a published app is refused. The message tells the publisher the reason and what to do.
public final class PublishRefusal extends Exception implements Message.Carrier {
    private final int status;
    private final Message message;

    /// @param status the corresponding HTTP status: 400, 403, 404, 409, 413, 503 or 507
    public PublishRefusal(int status, String reason) {
        this(status, Message.plain(reason));
    }

    public PublishRefusal(int status, Message reason) {
        super(reason.text());
        this.message = reason;
        this.status = status;
    }

    public static PublishRefusal badRequest(String reason) {
        return new PublishRefusal(400, reason);
    }

    public static PublishRefusal badRequest(Message reason) {
        return new PublishRefusal(400, reason);
    }

    public static PublishRefusal conflict(String reason) {
        return new PublishRefusal(409, reason);
    }

    public static PublishRefusal conflict(Message reason) {
        return new PublishRefusal(409, reason);
    }

    @Override
    public Message message() {
        return message;
    }

    public int status() {
        return status;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
