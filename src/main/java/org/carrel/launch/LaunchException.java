package org.carrel.launch;

/// Thrown when a workload cannot be launched. The message tells the user what went wrong and what to do next.
public final class LaunchException extends Exception {
    public LaunchException(String message) {
        super(message);
    }

    public LaunchException(String message, Throwable cause) {
        super(message, cause);
    }
}
