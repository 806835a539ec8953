package org.carrel.server.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RoutedHandler;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Denial;

/// Serves `/metrics`, `/health/live` and `/health/ready` for monitoring systems.
///
/// Only a local problem, such as a full disk, makes the node unready. A settings error causes only a warning, because
/// it usually affects all nodes at once. If all nodes were unready, a load balancer would have nowhere to send
/// requests.
///
/// Anyone may read the health status. To read the metrics or the details of problems, a client must connect from this
/// machine or have the scope `metrics` or `admin`.
public final class OpsHandler implements RoutedHandler {
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final Metrics metrics;
    private final List<Check> checks;
    private final Routes routes = new Routes(
            List.of(
                    new Row(Routes.READ, "/metrics", AccessRule.METRICS, _ -> readMetrics()),
                    new Row(Routes.READ, "/health/live", AccessRule.ANYONE, _ -> live()),
                    new Row(Routes.READ, "/health/ready", AccessRule.ANYONE, request -> ready(mayRead(request)))),
            (_, denial) -> refuse(denial));

    /// One health check.
    /// @param problem supplies a description of the current problem, or empty if there is none
    /// @param required true if a problem makes the node unready, false if it causes only a warning
    public record Check(String name, Supplier<Optional<String>> problem, boolean required) {}

    public OpsHandler(Metrics metrics, List<Check> checks) {
        this.metrics = metrics;
        this.checks = List.copyOf(checks);
    }

    public static boolean handles(String path) {
        return path.equals("/metrics") || path.startsWith("/health/");
    }

    @Override
    public Routes routes() {
        return routes;
    }

    @Override
    public Answer unrouted(Request request) {
        return routes.hasRoute(request.head().path())
                ? Answer.text(405, "method not allowed; use GET\n").with("Allow", Routes.READ)
                : Answer.text(404, "page not found\n");
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        Answer answer = RoutedHandler.super.answer(request);
        return answer instanceof Answer.Whole whole ? whole.with("Cache-Control", "no-store") : answer;
    }

    private static Answer.Whole live() {
        return Answer.json(200, Json.bytes(Map.of("live", true)));
    }

    private Answer.Whole readMetrics() {
        return Answer.of(200, PROMETHEUS, metrics.scrape().getBytes(StandardCharsets.UTF_8));
    }

    private Answer.Whole ready(boolean detailed) {
        Map<String, String> failures = new LinkedHashMap<>();
        Map<String, String> warnings = new LinkedHashMap<>();
        for (Check check : checks)
            problem(check).ifPresent(it -> (check.required() ? failures : warnings).put(check.name(), it));
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("ready", failures.isEmpty());
        if (detailed && !failures.isEmpty()) body.put("notReady", failures);
        if (detailed && !warnings.isEmpty()) body.put("warnings", warnings);
        Answer.Whole answer = Answer.json(failures.isEmpty() ? 200 : 503, Json.bytes(body));
        return failures.isEmpty() ? answer : answer.with("Retry-After", "5");
    }

    private static Optional<String> problem(Check check) {
        try {
            return check.problem().get();
        } catch (RuntimeException broken) {
            return Optional.of("the health check could not be run: " + broken);
        }
    }

    private static Answer.Whole refuse(Denial denial) {
        int status = denial instanceof Denial.MissingScope ? 403 : 401;
        Answer.Whole answer = Answer.text(
                status,
                "to read metrics, use a token with the scope `metrics`, or"
                        + " connect from the machine that Carrel runs on\n");
        return status == 401 ? answer.with("WWW-Authenticate", "Bearer realm=\"carrel\"") : answer;
    }

    private static boolean mayRead(Request request) {
        return AccessPolicy.allows(request.requester(), AccessRule.METRICS);
    }
}
