package org.carrel.api;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Signals that the server responded with an error. The message is the server's error message, if it sent one.
public final class ApiException extends IOException {
    private static final Pattern ORIGIN = Pattern.compile("https?://[\\w.:\\[\\]-]{1,260}");

    private final int status;
    private final transient Optional<Problem> problem;

    /// @param location the redirect target from the response's Location header
    ApiException(int status, Optional<Problem> problem, Optional<String> location) {
        super(problem.map(it -> Optional.ofNullable(it.detail()).orElse(it.title()))
                .or(() ->
                        location.flatMap(ApiException::origin).map(to -> "the server redirected the request to " + to))
                .orElse("the server returned HTTP status " + status + " with an unrecognized response"));
        this.status = status;
        this.problem = problem;
    }

    public int status() {
        return status;
    }

    /// Returns the problem details, or empty if the response did not come from Carrel.
    public Optional<Problem> problem() {
        return problem;
    }

    /// Returns the scheme, host and port of a redirect URL. The path is dropped, because it applies to only one
    /// request.
    private static Optional<String> origin(String location) {
        Matcher found = ORIGIN.matcher(location);
        return found.lookingAt() ? Optional.of(found.group()) : Optional.empty();
    }
}
