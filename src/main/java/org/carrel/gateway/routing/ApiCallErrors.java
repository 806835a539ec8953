package org.carrel.gateway.routing;

import java.time.Duration;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;

/// The responses that the gateway sends in place of a published API.
public final class ApiCallErrors {
    public static final Answer.Whole OVERLOADED =
            unavailable("this API is handling too many calls; try again in a moment", 1);
    public static final Answer.Whole NOT_READY =
            unavailable("no process of this API is ready; try again in a moment", 5);
    public static final Answer.Whole CANNOT_START =
            unavailable("this API could not be started; its owners can see the cause on the app's page", 30);
    public static final Answer.Whole REVOKED = error(403, "your access to this API ended during the call");
    public static final Answer.Whole INTERRUPTED =
            error(502, "the API received this call but failed to respond; check whether the call took effect");

    private record Body(String error) {}

    private ApiCallErrors() {}

    public static Answer.Whole rateLimited(Duration wait) {
        long seconds = wait.minusNanos(1).toSeconds() + 1;
        return error(429, "you have reached this API's rate limit; try again in " + seconds + " s")
                .with("Retry-After", Long.toString(seconds));
    }

    static Answer.Whole sandboxed(Answer.Whole answer) {
        return answer.with("Content-Security-Policy", "sandbox");
    }

    private static Answer.Whole unavailable(String message, int retrySeconds) {
        return error(503, message).with("Retry-After", Integer.toString(retrySeconds));
    }

    static Answer.Whole error(int status, String message) {
        return sandboxed(Answer.json(status, Json.bytes(new Body(message))));
    }
}
