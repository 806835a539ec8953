package org.carrel.gateway.websocket;

/// Thrown when a WebSocket frame violates the protocol or a limit. Untrusted clients can trigger this exception, so it
/// avoids the cost of a stack trace.
public final class FrameException extends Exception {
    public static final int PROTOCOL_ERROR = 1002;
    public static final int TOO_BIG = 1009;

    private final int code;

    FrameException(int code, String reason) {
        super(reason, null, false, false);
        this.code = code;
    }

    /// Returns the status code for the close frame.
    public int code() {
        return code;
    }
}
