package org.carrel.web.api;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server answered with an error. The message is its own sentence.
public final class ApiException extends IOException {
    private static final Pattern ORIGIN = Pattern.compile("https?://[\\w.:\\[\\]-]{1,260}");

    private final int status;
    private final transient Optional<Problem> problem;

    /// @param elsewhere where the server leads on to
    ApiException(int status, Optional<Problem> problem, Optional<String> elsewhere) {
        super(problem.map(it -> Optional.ofNullable(it.detail()).orElse(it.title()))
                .or(() ->
                        elsewhere.flatMap(ApiException::origin).map(to -> "the server redirected the request to " + to))
                .orElse("the server returned HTTP status " + status + " with an unrecognized response"));
        this.status = status;
        this.problem = problem;
    }

    public int status() {
        return status;
    }

    /// empty when something that isn't Carrel answered
    public Optional<Problem> problem() {
        return problem;
    }

    /// The address without its path, which was for this request.
    private static Optional<String> origin(String location) {
        Matcher found = ORIGIN.matcher(location);
        return found.lookingAt() ? Optional.of(found.group()) : Optional.empty();
    }
}
