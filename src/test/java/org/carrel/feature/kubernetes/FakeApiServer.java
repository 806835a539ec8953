package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.domain.session.SessionId;

/// An API server with one namespace, which answers as the real one does in the scenario `kubernetes-contract`. It runs
/// nothing: a test moves a pod through [RecordedPods].
public final class FakeApiServer implements AutoCloseable {
    static final String NAMESPACE = "sessions";

    /// Each request's method and path, such as `POST pods`.
    final List<String> requests = new CopyOnWriteArrayList<>();
    final Set<String> deniedVerbs = ConcurrentHashMap.newKeySet();
    /// The collections that the Role may not list.
    final Set<String> unlistable = ConcurrentHashMap.newKeySet();

    volatile String token = "first";
    volatile int podQuota = Integer.MAX_VALUE;

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, ObjectNode> objects = new LinkedHashMap<>();
    private final Map<String, Response> overrides = new HashMap<>();
    private final Map<String, ArrayDeque<Response>> queued = new HashMap<>();
    private final Set<String> lostResponses = new HashSet<>();
    private final Map<HttpExchange, String> watches = new HashMap<>();
    /// The pod events. An event's resource version is its position, starting at 1.
    private final List<JsonNode> history = new ArrayList<>();
    private int oldestVersion;
    private boolean isDown;

    record Response(int code, String body) {
        static Response failure(int code, String reason, String message) {
            return new Response(
                    code,
                    Json.text(Map.of(
                            "kind",
                            "Status",
                            "apiVersion",
                            "v1",
                            "status",
                            "Failure",
                            "reason",
                            reason,
                            "message",
                            message,
                            "code",
                            code)));
        }

        static Response ok(Object body) {
            return new Response(200, Json.text(body));
        }
    }

    public FakeApiServer() throws IOException {
        server.createContext("/", this::handle);
        server.start();
    }

    public Path writeKubeconfig(Path directory) throws IOException {
        return Files.writeString(directory.resolve("kubeconfig"), """
        current-context: test
        contexts: [{name: test, context: {cluster: fake, user: carrel}}]
        clusters: [{name: fake, cluster: {server: "http://127.0.0.1:%s"}}]
        users: [{name: carrel, user: {token: %s}}]
        """.formatted(
                        server.getAddress().getPort(), token));
    }

    /// Answers the requests that start with the text, without carrying them out.
    synchronized void override(String request, Response response) {
        overrides.put(request, response);
    }

    /// Answers the next requests that equal the text, one response for each.
    synchronized void enqueue(String request, Response... responses) {
        queued.put(request, new ArrayDeque<>(List.of(responses)));
    }

    synchronized void clearOverrides() {
        overrides.clear();
    }

    /// Carries out the next request that starts with the text, and closes its connection without a response.
    synchronized void loseResponse(String request) {
        lostResponses.add(request);
    }

    synchronized void stop() {
        isDown = true;
        watches.keySet().forEach(HttpExchange::close);
        watches.clear();
    }

    /// A server that has restarted cannot replay earlier events.
    synchronized void start() {
        isDown = false;
        oldestVersion = history.size();
    }

    /// Leaves the current watches open, but sends them nothing more.
    synchronized void abandonWatches() {
        watches.clear();
    }

    synchronized boolean isWatched() {
        return !watches.isEmpty();
    }

    synchronized List<String> paths() {
        return List.copyOf(objects.keySet());
    }

    synchronized ObjectNode pod(SessionId id) {
        return objects.get("pods/" + PodNames.of(id)).deepCopy();
    }

    synchronized ObjectNode get(String path) {
        return objects.get(path).deepCopy();
    }

    synchronized void put(String path, String json) {
        objects.put(path, (ObjectNode) PodFragments.parse(json));
    }

    synchronized void setState(SessionId id, String recording) {
        ObjectNode pod = objects.get("pods/" + PodNames.of(id));
        assertThat(pod.at("/spec/schedulingGates")).as("a gated pod cannot run").isEmpty();
        pod.remove("status");
        PodFragments.merge(pod, RecordedPods.get(recording));
        publish("MODIFIED", pod);
    }

    synchronized void deletePod(SessionId id) {
        delete("pods/" + PodNames.of(id));
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        if (isDown) throw new IOException("the server is down");
        String path = exchange.getRequestURI()
                .getPath()
                .replaceFirst("^/api/v1/namespaces/" + NAMESPACE + "/|^/apis/[^/]+/v1/", "");
        String request = exchange.getRequestMethod() + " " + path;
        JsonNode body = Json.readTree(exchange.getRequestBody().readAllBytes());
        requests.add(request);
        Optional<Response> fixed =
                ("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))
                        ? overrides.keySet().stream()
                                .filter(request::startsWith)
                                .findFirst()
                                .map(overrides::get)
                        : Optional.of(Response.failure(401, "Unauthorized", "Unauthorized"));
        if (fixed.isEmpty() && parameter(exchange, "watch").equals("true")) {
            watch(exchange);
            return;
        }
        Response response = fixed.or(
                        () -> Optional.ofNullable(queued.get(request)).map(ArrayDeque::poll))
                .orElseGet(() -> respond(exchange, path, body));
        if (lostResponses.removeIf(request::startsWith)) throw new IOException("the response is lost");
        try (exchange) {
            // On a reused connection, Nagle's algorithm would delay each response by 40 ms.
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(response.code(), 0);
            exchange.getResponseBody().write(response.body().getBytes(StandardCharsets.UTF_8));
        }
    }

    private Response respond(HttpExchange exchange, String path, JsonNode body) {
        String method = exchange.getRequestMethod();
        if (path.equals("/version")) return Response.ok(Map.of("gitVersion", "v1.34.3"));
        if (path.equals("selfsubjectaccessreviews"))
            return Response.ok(Map.of(
                    "status",
                    Map.of(
                            "allowed",
                            !deniedVerbs.contains(
                                    body.at("/spec/resourceAttributes/verb").asText()))));
        if (method.equals("POST"))
            return create(path, (ObjectNode) body, parameter(exchange, "dryRun").equals("All"));
        if (unlistable.contains(path)) return Response.failure(403, "Forbidden", "cannot list " + path);
        if (!path.contains("/"))
            return Response.ok(Map.of(
                    "metadata",
                    Map.of("resourceVersion", "" + history.size()),
                    "items",
                    list(path, parameter(exchange, "labelSelector"))));
        ObjectNode object = objects.get(path.replaceFirst("/log$", ""));
        if (object == null) return Response.failure(404, "NotFound", path + " not found");
        if (path.endsWith("/log")) return log(object, parameter(exchange, "container"));
        if (method.equals("DELETE")) delete(path);
        if (method.equals("PATCH") && body.has("metadata")) PodFragments.merge(object, (ObjectNode) body);
        if (method.equals("PATCH") && path.startsWith("pods/")) {
            object.withArray("/spec/schedulingGates")
                    .removeIf(gate -> gate.path("name").equals(body.at("/spec/schedulingGates/0/name")));
            publish("MODIFIED", object);
        }
        return Response.ok(object);
    }

    /// The quota is checked before the name.
    private Response create(String collection, ObjectNode object, boolean isDryRun) {
        String path = collection + "/" + object.at("/metadata/name").asText();
        boolean isPod = collection.equals("pods");
        if (isPod && list("pods", "").size() >= podQuota)
            return Response.failure(403, "Forbidden", path + " is forbidden: exceeded quota: q, requested: pods=1");
        if (objects.containsKey(path)) return Response.failure(409, "AlreadyExists", path + " already exists");
        if (isDryRun) return Response.ok(object);
        object.withObject("/metadata").put("uid", UUID.randomUUID().toString());
        objects.put(path, object);
        if (isPod)
            publish("ADDED", object.put("apiVersion", "v1").put("kind", "Pod").setAll(RecordedPods.get("gated")));
        return new Response(201, object.toString());
    }

    private void delete(String path) {
        ObjectNode object = objects.remove(path);
        objects.values().removeIf(it -> it.at("/metadata/ownerReferences/0/uid").equals(object.at("/metadata/uid")));
        if (path.startsWith("pods/")) publish("DELETED", object);
    }

    private List<ObjectNode> list(String collection, String selector) {
        return objects.keySet().stream()
                .filter(path -> path.startsWith(collection + "/"))
                .map(objects::get)
                .filter(it -> matches(it, selector))
                .toList();
    }

    private static Response log(JsonNode pod, String container) {
        if (PodState.of(pod, false).container(container).has("waiting"))
            return Response.failure(400, "BadRequest", "container \"" + container + "\" is waiting to start");
        return new Response(200, container.equals("app") ? "started\n" : "");
    }

    private void watch(HttpExchange exchange) throws IOException {
        int version = Integer.parseInt(parameter(exchange, "resourceVersion"));
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().flush();
        if (version < oldestVersion) {
            String status =
                    Response.failure(410, "Expired", "too old resource version").body();
            send(exchange, "", Json.tree(Map.of("type", "ERROR", "object", PodFragments.parse(status))));
            exchange.close();
            return;
        }
        watches.put(exchange, parameter(exchange, "labelSelector"));
        history.stream().skip(version).forEach(event -> send(exchange, watches.get(exchange), event));
    }

    private void publish(String type, ObjectNode pod) {
        pod.withObject("/metadata").put("resourceVersion", "" + (history.size() + 1));
        history.add(Json.tree(Map.of("type", type, "object", pod)));
        watches.forEach((exchange, selector) -> send(exchange, selector, history.getLast()));
    }

    private static void send(HttpExchange watch, String selector, JsonNode event) {
        if (!matches(event.path("object"), selector)) return;
        try {
            watch.getResponseBody().write((event + "\n").getBytes(StandardCharsets.UTF_8));
            watch.getResponseBody().flush();
        } catch (IOException clientHasLeft) {
            watch.close();
        }
    }

    private static boolean matches(JsonNode object, String selector) {
        return selector.isEmpty()
                || Stream.of(selector.split(","))
                        .map(it -> it.split("="))
                        .allMatch(label -> object.at("/metadata/labels")
                                .path(label[0])
                                .asText()
                                .equals(label[1]));
    }

    private static String parameter(HttpExchange exchange, String name) {
        return Stream.of(String.valueOf(exchange.getRequestURI().getQuery()).split("&"))
                .filter(it -> it.startsWith(name + "="))
                .map(it -> it.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
