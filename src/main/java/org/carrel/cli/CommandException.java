package org.carrel.cli;

/// Ends a command with an error message and an exit code.
public final class CommandException extends Exception {
    private final ExitCode exit;

    public CommandException(ExitCode exit, String message) {
        super(message);
        this.exit = exit;
    }

    ExitCode exit() {
        return exit;
    }
}
