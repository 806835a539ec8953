package org.carrel.feature.compat.shinyproxy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.feature.compat.shinyproxy.InProcessApiClient.Refused;
import org.jspecify.annotations.Nullable;

/// Builds JSON responses in the format of ShinyProxy's API.
final class ShinyProxyResponses {
    private ShinyProxyResponses() {}

    static Answer.Whole success(int status, @Nullable Object data) {
        return answer(status, "success", data);
    }

    /// Returns a response with status 400.
    /// @param message describes what is wrong with the client's request
    static Answer.Whole fail(String message) {
        return answer(400, "fail", message);
    }

    static Answer.Whole error(int status, String message) {
        return answer(status, "error", message);
    }

    /// Returns the response for a resource that does not exist or belongs to another user. The two cases are
    /// indistinguishable to the client.
    static Answer.Whole forbidden() {
        return answer(403, "fail", "forbidden");
    }

    static Answer.Whole gone() {
        return answer(410, "fail", "app_stopped_or_non_existent");
    }

    static Answer.Whole methodNotAllowed(String methods) {
        return error(405, "method not allowed; use " + methods).with("Allow", methods);
    }

    /// Converts an error from Carrel's REST API to a ShinyProxy response.
    /// @param absent the response to return for a missing or forbidden resource
    static Answer.Whole refused(Refused refusal, Answer.Whole absent) {
        return switch (refusal.status()) {
            case 401 -> answer(401, "fail", "shinyproxy_authentication_required");
            case 403, 404 -> absent;
            case 400 -> fail(refusal.detail());
            default -> {
                Answer.Whole answer = error(refusal.status(), refusal.detail());
                yield refusal.retryAfter()
                        .map(seconds -> answer.with("Retry-After", seconds))
                        .orElse(answer);
            }
        };
    }

    private static Answer.Whole answer(int status, String outcome, @Nullable Object data) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("status", outcome);
        body.put("data", data);
        return Answer.json(status, Json.bytes(body)).with("Cache-Control", "no-store");
    }
}
