package org.carrel.server.lifecycle;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Signals that Carrel could not start. The message is shown to the user and says what to do.
public final class StartException extends Exception {
    public StartException(String reason) {
        super("carrel: not started: " + reason);
    }

    private StartException(String reason, Exception cause) {
        super("carrel: not started: " + reason, cause);
    }

    private StartException(Exception cause, String message) {
        super(message, cause);
    }

    /// Wraps a failure in a readable message, because the JDK's file exceptions often contain only a path.
    public static StartException of(Exception cause) {
        return new StartException(describe(cause), cause);
    }

    /// Wraps a failure and names the log file, for a process that does not log to the terminal.
    public static StartException of(Exception cause, Path log) {
        String message =
                cause instanceof StartException ? cause.getMessage() : of(cause).getMessage();
        return new StartException(cause, message + "\ncarrel: the log is in " + log);
    }

    private static String describe(Exception cause) {
        return switch (cause) {
            case AccessDeniedException denied ->
                denied.getFile() + ": permission denied for user " + System.getProperty("user.name");
            case NoSuchFileException missing -> "file or directory not found: " + missing.getFile();
            case FileSystemException file when file.getReason() != null -> file.getFile() + ": " + file.getReason();
            case IOException broken when broken.getMessage() != null -> broken.getMessage();
            case IOException broken -> broken.toString();
            default -> cause + "; set CARREL_LOG_LEVEL=debug to see the stack trace";
        };
    }
}
