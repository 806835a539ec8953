package org.carrel.cli;

import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.carrel.web.api.ApiException;

/// Exit codes that scripts can trust.
public enum Exit {
    OK(0, "success"),
    FAILED(1, "the command failed; see standard error for the reason"),
    USAGE(2, "invalid arguments or invalid request"),
    NOT_SIGNED_IN(3, "the token is missing, is invalid, or lacks the required permission"),
    NOT_FOUND(4, "app, session, node or user not found"),
    UNAVAILABLE(5, "the server is full, draining or unreachable; try again later");

    private final int code;
    private final String meaning;

    Exit(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    public int code() {
        return code;
    }

    /// for the help of every command
    static Map<String, String> list() {
        Map<String, String> list = new LinkedHashMap<>();
        for (Exit exit : values()) list.put(" " + exit.code, exit.meaning);
        return list;
    }

    public static Exit of(Exception thrown) {
        return switch (thrown) {
            case Failure failure -> failure.exit();
            case ApiException answer -> of(answer.status());
            case SocketException none -> UNAVAILABLE; // refused, no route, reset, no such socket
            case UnknownHostException none -> UNAVAILABLE;
            case SocketTimeoutException none -> UNAVAILABLE;
            case IllegalArgumentException wrong -> USAGE;
            default -> FAILED;
        };
    }

    public static Exit of(int status) {
        return switch (status) {
            case 301, 302, 303, 307, 308, 400 -> USAGE; // the address is what is wrong
            case 401, 403 -> NOT_SIGNED_IN;
            case 404 -> NOT_FOUND;
            case 409, 429, 502, 503, 504 -> UNAVAILABLE;
            default -> FAILED;
        };
    }
}
