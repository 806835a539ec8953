package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.AppInfo;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.feature.compat.shinyproxy.InProcessApiClient.Refused;
import org.carrel.feature.compat.shinyproxy.InProcessApiClient.Started;

/// Serves ShinyProxy's `/api/proxyspec` and `/api/proxy` endpoints, with which scripts list apps and manage sessions.
record ShinyProxyRestEndpoints(InProcessApiClient api, SessionStateWaiter sessionWaiter) implements Handler {
    private static final String SPECS = "/api/proxyspec";
    private static final String PROXIES = "/api/proxy";
    private static final Duration DEFAULT_WATCH_TIMEOUT = Duration.ofSeconds(10);

    static boolean handles(String path) {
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
            if (specs) return method.equals("GET") ? specs(request, id) : ShinyProxyResponses.methodNotAllowed("GET");
            if (parts.length == 3 && parts[2].equals("status"))
                return switch (method) {
                    case "GET" -> status(request, id);
                    case "PUT" -> changeStatus(request, id);
                    default -> ShinyProxyResponses.methodNotAllowed("GET, PUT");
                };
            if (parts.length > 2) return ShinyProxyResponses.forbidden();
            return switch (method) {
                case "GET" ->
                    id.isEmpty()
                            ? listSessions(request)
                            : ShinyProxyResponses.success(200, api.proxy(request, api.session(request, id)));
                case "POST" -> start(request, id);
                case "DELETE" -> stop(request, id);
                default -> ShinyProxyResponses.methodNotAllowed("GET, POST, DELETE");
            };
        } catch (Refused refusal) {
            return ShinyProxyResponses.refused(refusal, ShinyProxyResponses.forbidden());
        }
    }

    /// Returns apps as ShinyProxy specs.
    /// @param id the ID of a single app, or an empty string for all apps
    private Answer specs(Request request, String id) throws IOException, InterruptedException, Refused {
        List<Map<String, Object>> specs = new ArrayList<>();
        for (AppInfo app : api.apps(request)) {
            Map<String, Object> spec = new LinkedHashMap<>();
            spec.put("id", app.id());
            spec.put("displayName", app.title());
            spec.put("description", app.description());
            if (id.equals(app.id())) return ShinyProxyResponses.success(200, spec);
            specs.add(spec);
        }
        return id.isEmpty() ? ShinyProxyResponses.success(200, specs) : ShinyProxyResponses.forbidden();
    }

    private Answer listSessions(Request request) throws IOException, InterruptedException, Refused {
        boolean own = "true".equals(request.parameters().get("only_owned_proxies"));
        Map<String, String> titles = api.titles(request);
        return ShinyProxyResponses.success(
                200,
                api.sessions(request, !own).stream()
                        .filter(session -> !session.state().equals("ended"))
                        .map(session -> ShinyProxySession.of(session, titles))
                        .toList());
    }

    private Answer start(Request request, String spec) throws IOException, InterruptedException, Refused {
        Optional<ShinyProxyAppLink> link = ShinyProxyAppLink.of("/app_direct/" + spec);
        if (link.isEmpty()) return ShinyProxyResponses.forbidden();
        Started started =
                api.start(request, link.get().app().value(), link.get().name());
        return ShinyProxyResponses.success(started.created() ? 201 : 200, api.proxy(request, started.session()));
    }

    private Answer stop(Request request, String id) throws IOException, InterruptedException, Refused {
        api.stop(request, id);
        return ShinyProxyResponses.success(200, null);
    }

    private Answer status(Request request, String id) throws IOException, InterruptedException, Refused {
        try {
            ShinyProxySession current = api.proxy(request, api.session(request, id));
            if (!current.isInTransition() || !"true".equals(request.parameters().get("watch")))
                return ShinyProxyResponses.success(200, current);
            Optional<Duration> timeout = parseTimeout(
                    request.parameters().getOrDefault("timeout", Long.toString(DEFAULT_WATCH_TIMEOUT.toSeconds())));
            if (timeout.isEmpty())
                return ShinyProxyResponses.fail("Timeout must be between 10 and 60 seconds (inclusive).");
            return ShinyProxyResponses.success(
                    200, api.proxy(request, sessionWaiter.await(request, id, timeout.get())));
        } catch (Refused refusal) {
            if (refusal.status() != 404) throw refusal;
            return ShinyProxyResponses.success(200, ShinyProxySession.stopped(id));
        }
    }

    private static Optional<Duration> parseTimeout(String seconds) {
        return Optional.of(seconds)
                .filter(text -> text.matches("[1-5][0-9]|60"))
                .map(text -> Duration.ofSeconds(Integer.parseInt(text)));
    }

    private Answer changeStatus(Request request, String id) throws IOException, InterruptedException, Refused {
        // ShinyProxy versions before 3 used "desiredState" instead of "status".
        var body = Json.readTree(request.body().readNBytes(Json.MAX_REQUEST_BYTES));
        String state = body.path("status").asText(body.path("desiredState").asText(""));
        return state.equals("Stopping")
                ? stop(request, id)
                : ShinyProxyResponses.fail(
                        "only the status \"Stopping\" is supported; sessions cannot be paused or resumed");
    }
}
