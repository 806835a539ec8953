package org.carrel.server;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Carrel didn't start; the message is the sentence its user reads, with the next step.
public final class StartException extends Exception {
    public StartException(String sentence) {
        super("carrel: not started: " + sentence);
    }

    private StartException(String sentence, Exception cause) {
        super("carrel: not started: " + sentence, cause);
    }

    private StartException(Exception cause, String message) {
        super(message, cause);
    }

    /// The messages of the JDK's exceptions about files are bare paths; here they become sentences.
    public static StartException of(Exception cause) {
        return new StartException(sentence(cause), cause);
    }

    /// The same, for a program whose log is not on the terminal.
    public static StartException of(Exception cause, Path log) {
        String message =
                cause instanceof StartException ? cause.getMessage() : of(cause).getMessage();
        return new StartException(cause, message + "\ncarrel: the log is in " + log);
    }

    private static String sentence(Exception cause) {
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
