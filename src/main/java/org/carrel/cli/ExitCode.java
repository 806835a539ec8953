package org.carrel.cli;

import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.carrel.api.ApiException;

/// The exit codes of all commands. Scripts can rely on these values.
public enum ExitCode {
    OK(0, "success"),
    FAILED(1, "the command failed; see standard error for the reason"),
    USAGE(2, "invalid arguments or invalid request"),
    NOT_SIGNED_IN(3, "the token is missing, is invalid, or lacks the required permission"),
    NOT_FOUND(4, "app, session, node or user not found"),
    UNAVAILABLE(5, "the server is full, draining or unreachable; try again later");

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    public int code() {
        return code;
    }

    /// Returns the codes and their meanings for the help text of every command.
    static Map<String, String> list() {
        Map<String, String> list = new LinkedHashMap<>();
        for (ExitCode exit : values()) list.put(" " + exit.code, exit.meaning);
        return list;
    }

    public static ExitCode of(Exception thrown) {
        return switch (thrown) {
            case CommandException failure -> failure.exit();
            case ApiException answer -> of(answer.status());
            case SocketException none -> UNAVAILABLE; // The connection failed or was reset.
            case UnknownHostException none -> UNAVAILABLE;
            case SocketTimeoutException none -> UNAVAILABLE;
            case IllegalArgumentException wrong -> USAGE;
            default -> FAILED;
        };
    }

    public static ExitCode of(int status) {
        return switch (status) {
            case 301, 302, 303, 307, 308, 400 -> USAGE; // A redirect means that the address is wrong.
            case 401, 403 -> NOT_SIGNED_IN;
            case 404 -> NOT_FOUND;
            case 409, 429, 502, 503, 504 -> UNAVAILABLE;
            default -> FAILED;
        };
    }
}
