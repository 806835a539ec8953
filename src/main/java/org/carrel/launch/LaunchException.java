package org.carrel.launch;

import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// Thrown when a workload cannot be launched. The message tells the user what went wrong and what to do next.
public final class LaunchException extends Exception implements Message.Carrier {
    private final Message message;

    public LaunchException(String message) {
        this(Message.plain(message), null);
    }

    public LaunchException(String message, Throwable cause) {
        this(Message.plain(message), cause);
    }

    public LaunchException(Message message, @Nullable Throwable cause) {
        super(message.text(), cause);
        this.message = message;
    }

    @Override
    public Message message() {
        return message;
    }
}
