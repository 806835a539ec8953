package org.carrel.domain.text;

/// Rejects what a user entered, with a message that pages can translate.
public final class InvalidInput extends IllegalArgumentException implements Message.Carrier {
    private final Message message;

    public InvalidInput(Message message) {
        super(message.text());
        this.message = message;
    }

    @Override
    public Message message() {
        return message;
    }
}
