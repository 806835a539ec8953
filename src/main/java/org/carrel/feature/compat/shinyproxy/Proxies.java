package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.web.api.AppInfo;
import org.carrel.base.json.Json;
import org.carrel.feature.compat.shinyproxy.OwnApi.Refused;
import org.carrel.feature.compat.shinyproxy.OwnApi.Started;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;

/// `/api/proxyspec` and `/api/proxy`: apps and sessions for scripts.
record Proxies(OwnApi api, SessionWait settling) implements Handler {
    private static final String SPECS = "/api/proxyspec";
    private static final String PROXIES = "/api/proxy";
    private static final Duration WATCH = Duration.ofSeconds(10);

    static boolean knows(String path) {
        return path.equals(SPECS)
                || path.startsWith(SPECS + "/")
                || path.equals(PROXIES)
                || path.startsWith(PROXIES + "/");
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        String path = request.head().path();
        String method = request.head().method();
        boolean specs = path.startsWith(SPECS);
        String[] parts = path.substring((specs ? SPECS : PROXIES).length()).split("/", -1);
        String id = parts.length > 1 ? parts[1] : "";
        try {
            if (specs) return method.equals("GET") ? specs(request, id) : ProxyAnswers.allows("GET");
            if (parts.length == 3 && parts[2].equals("status"))
                return switch (method) {
                    case "GET" -> status(request, id);
                    case "PUT" -> change(request, id);
                    default -> ProxyAnswers.allows("GET, PUT");
                };
            if (parts.length > 2) return ProxyAnswers.forbidden();
            return switch (method) {
                case "GET" ->
                    id.isEmpty()
                            ? all(request)
                            : ProxyAnswers.success(200, api.proxy(request, api.session(request, id)));
                case "POST" -> begin(request, id);
                case "DELETE" -> stop(request, id);
                default -> ProxyAnswers.allows("GET, POST, DELETE");
            };
        } catch (Refused no) {
            return ProxyAnswers.refused(no, ProxyAnswers.forbidden());
        }
    }

    /// @param id of the only one wanted; empty: all
    private Answer specs(Request request, String id) throws IOException, InterruptedException, Refused {
        List<Map<String, Object>> specs = new ArrayList<>();
        for (AppInfo app : api.apps(request)) {
            Map<String, Object> spec = new LinkedHashMap<>();
            spec.put("id", app.id());
            spec.put("displayName", app.title());
            spec.put("description", app.description());
            if (id.equals(app.id())) return ProxyAnswers.success(200, spec);
            specs.add(spec);
        }
        return id.isEmpty() ? ProxyAnswers.success(200, specs) : ProxyAnswers.forbidden();
    }

    private Answer all(Request request) throws IOException, InterruptedException, Refused {
        boolean own = "true".equals(request.parameters().get("only_owned_proxies"));
        Map<String, String> titles = api.titles(request);
        return ProxyAnswers.success(
                200,
                api.sessions(request, !own).stream()
                        .filter(session -> !session.state().equals("ended"))
                        .map(session -> Proxy.of(session, titles))
                        .toList());
    }

    private Answer begin(Request request, String spec) throws IOException, InterruptedException, Refused {
        Optional<AppLink> wanted = AppLink.of("/app_direct/" + spec);
        if (wanted.isEmpty()) return ProxyAnswers.forbidden();
        Started started =
                api.start(request, wanted.get().app().value(), wanted.get().name());
        return ProxyAnswers.success(started.begun() ? 201 : 200, api.proxy(request, started.session()));
    }

    private Answer stop(Request request, String id) throws IOException, InterruptedException, Refused {
        api.stop(request, id);
        return ProxyAnswers.success(200, null);
    }

    private Answer status(Request request, String id) throws IOException, InterruptedException, Refused {
        try {
            Proxy now = api.proxy(request, api.session(request, id));
            if (!now.isMoving() || !"true".equals(request.parameters().get("watch")))
                return ProxyAnswers.success(200, now);
            Optional<Duration> patience =
                    patience(request.parameters().getOrDefault("timeout", Long.toString(WATCH.toSeconds())));
            if (patience.isEmpty()) return ProxyAnswers.fail("Timeout must be between 10 and 60 seconds (inclusive).");
            return ProxyAnswers.success(200, api.proxy(request, settling.await(request, id, patience.get())));
        } catch (Refused no) {
            if (no.status() != 404) throw no;
            return ProxyAnswers.success(200, Proxy.stopped(id));
        }
    }

    private static Optional<Duration> patience(String seconds) {
        return Optional.of(seconds)
                .filter(text -> text.matches("[1-5][0-9]|60"))
                .map(text -> Duration.ofSeconds(Integer.parseInt(text)));
    }

    private Answer change(Request request, String id) throws IOException, InterruptedException, Refused {
        // the second is how versions before 3 said it
        var body = Json.readTree(request.body().readNBytes(Json.MAX_REQUEST_BYTES));
        String state = body.path("status").asText(body.path("desiredState").asText(""));
        return state.equals("Stopping")
                ? stop(request, id)
                : ProxyAnswers.fail("only the status \"Stopping\" is supported; sessions cannot be paused or resumed");
    }
}
