package org.carrel.web.rest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.carrel.api.ApiProtocol;
import org.carrel.api.BatchRequest;
import org.carrel.api.BatchRow;
import org.carrel.base.KeyedPermits;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies one operation to many rows in one request (ADR 156). Each row goes through the whole API with the
/// batch's credential, so a batch grants nothing that single requests would not.
final class BatchResources {
    static final int MAX_ROWS = 5000;
    static final int MAX_BATCHES_PER_USER = 8;

    private static final Logger LOG = LoggerFactory.getLogger(BatchResources.class);
    /// The listener accepts only such targets, and routes rely on that.
    private static final Pattern TARGET = Pattern.compile("/[!-~]*");

    private final Router router;
    private final Handler api;
    private final Supplier<Handler> passwordApi;
    /// The gateway's limit on event streams bounds the total.
    private final KeyedPermits<Owner> running = new KeyedPermits<>(MAX_BATCHES_PER_USER, Integer.MAX_VALUE);

    /// @param passwordApi returns the API for one batch whose caller was identified by a password
    BatchResources(Router router, Handler api, Supplier<Handler> passwordApi) {
        this.router = router;
        this.api = api;
        this.passwordApi = passwordApi;
    }

    List<Route> routes() {
        return List.of(
                route(
                        Route.post(ApiProtocol.BATCH, "runBatch", "Apply one operation to many rows")
                                .requires(AccessRule.USE),
                        () -> api),
                route(
                        Route.post(
                                        ApiProtocol.PASSWORD_BATCH,
                                        "runBatchWithPassword",
                                        "Apply one operation to many rows, with an administrator's password")
                                .requires(AccessRule.ADMIN_PASSWORD),
                        passwordApi));
    }

    private Route route(Route.Builder route, Supplier<Handler> handlers) {
        return route.requestBody(BatchRequest.class)
                .answers(200, new Route.Shape.Stream(), "an event `row` with the response to each row")
                .fails(429, "you have too many running batches")
                .handledBy(call -> start(call, handlers.get()));
    }

    private Answer start(ApiCall call, Handler handler) throws IOException, InterruptedException {
        BatchRequest batch = call.body(BatchRequest.class);
        String method = batch.method();
        String path = batch.path();
        List<String> values = batch.values();
        if (method == null || path == null || !path.contains(BatchRequest.PLACEHOLDER))
            throw call.refuse(400, "method and path: must describe a single request, with {} for a row's value");
        if (path.indexOf(BatchRequest.PLACEHOLDER) != path.lastIndexOf(BatchRequest.PLACEHOLDER))
            throw call.refuse(400, "path: must contain {} only once");
        if (values == null || values.size() > MAX_ROWS || values.contains(null))
            throw call.refuse(400, "values: must be a list of at most " + MAX_ROWS + " strings");
        Route route = find(method, path)
                .filter(it -> it.batchConcurrency() > 0)
                .orElseThrow(() -> call.refuse(400, "path: this operation cannot run in a batch"));
        byte[] body = batch.body() == null ? new byte[0] : Json.bytes(batch.body());
        Owner user = call.caller().user();
        if (!running.tryAcquire(user, Duration.ZERO))
            throw call.refuse(429, "you have " + MAX_BATCHES_PER_USER + " running batches; wait until one has ended");
        return new Answer.Events(new BatchFeed(
                values.size(),
                route.batchConcurrency(),
                index -> describe(
                        index,
                        answer(
                                handler,
                                call.request(),
                                route,
                                path.replace(BatchRequest.PLACEHOLDER, values.get(index)),
                                body)),
                batch::continuesAfter,
                call.request()::isStillAllowed,
                () -> running.release(user)));
    }

    private Optional<Route> find(String method, String target) {
        String path = pathOf(target);
        if (!TARGET.matcher(target).matches() || (path + "/").contains("/../")) return Optional.empty();
        return router.find(method, path) instanceof Router.Found.Match match
                ? Optional.of(match.route())
                : Optional.empty();
    }

    private static String pathOf(String target) {
        return target.split("\\?", 2)[0];
    }

    private Answer.Whole answer(Handler handler, Request original, Route route, String target, byte[] body) {
        String path = pathOf(target);
        try {
            // A value with a slash could lead to an operation that has no batches.
            if (!find(route.method(), target).map(Route::id).equals(Optional.of(route.id())))
                return ProblemResponses.of(original.head(), 400, "values: this value does not fit the path");
            String query = path.length() < target.length() ? target.substring(path.length() + 1) : "";
            return (Answer.Whole) handler.answer(
                    new InProcessApiRequest(original, route.method(), path, Request.parseQuery(query), body));
        } catch (IOException | InterruptedException | RuntimeException | Error failed) {
            if (failed instanceof InterruptedException) Thread.currentThread().interrupt();
            LOG.error(
                    "could not serve a row of a batch operation={} request={}",
                    route.id(),
                    original.head().id(),
                    failed);
            return ProblemResponses.of(
                    original.head(), 500, "internal server error; search the server log for the request's ID");
        }
    }

    private static BatchRow describe(int index, Answer.Whole answer) {
        Map<String, String> headers = new TreeMap<>();
        for (Header header : answer.headers())
            if (header.name().startsWith("X-Carrel-")) headers.put(header.name(), header.value());
        return new BatchRow(index, answer.status(), headers, new String(answer.body(), StandardCharsets.UTF_8));
    }
}
