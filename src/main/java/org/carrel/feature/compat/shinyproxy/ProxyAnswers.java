package org.carrel.feature.compat.shinyproxy;

import java.util.LinkedHashMap;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.feature.compat.shinyproxy.OwnApi.Refused;
import org.carrel.base.http.Answer;
import org.jspecify.annotations.Nullable;

/// ShinyProxy's answers to programs.
final class ProxyAnswers {
    private ProxyAnswers() {}

    static Answer.Whole success(int status, @Nullable Object data) {
        return answer(status, "success", data);
    }

    /// @param why of the program's own making
    static Answer.Whole fail(String why) {
        return answer(400, "fail", why);
    }

    static Answer.Whole error(int status, String why) {
        return answer(status, "error", why);
    }

    /// The same for what isn't there and for what isn't theirs.
    static Answer.Whole forbidden() {
        return answer(403, "fail", "forbidden");
    }

    static Answer.Whole gone() {
        return answer(410, "fail", "app_stopped_or_non_existent");
    }

    static Answer.Whole allows(String methods) {
        return error(405, "method not allowed; use " + methods).with("Allow", methods);
    }

    /// @param absent what is said of what isn't there
    static Answer.Whole refused(Refused no, Answer.Whole absent) {
        return switch (no.status()) {
            case 401 -> answer(401, "fail", "shinyproxy_authentication_required");
            case 403, 404 -> absent;
            case 400 -> fail(no.detail());
            default -> {
                Answer.Whole answer = error(no.status(), no.detail());
                yield no.retryAfter()
                        .map(seconds -> answer.with("Retry-After", seconds))
                        .orElse(answer);
            }
        };
    }

    private static Answer.Whole answer(int status, String word, @Nullable Object data) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("status", word);
        body.put("data", data);
        return Answer.json(status, Json.bytes(body)).with("Cache-Control", "no-store");
    }
}
