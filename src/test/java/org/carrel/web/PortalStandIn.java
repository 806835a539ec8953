package org.carrel.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.carrel.api.ApiProtocol;
import org.carrel.api.HistoryInfo;
import org.carrel.api.ProgressInfo;
import org.carrel.api.SessionInfo;
import org.carrel.base.json.Items;
import org.carrel.base.json.Json;
import org.carrel.domain.text.Message;
import org.carrel.feature.pools.web.MachineInfo;
import org.carrel.feature.pools.web.PoolsInfo;

/// A fake portal that serves the real web files with the production Content-Security-Policy and sample data. Events are
/// sent only when a test emits them. Use `main` to view the pages manually.
final class PortalStandIn implements AutoCloseable {
    /// The portal's Content-Security-Policy, with `%s` in place of the nonce.
    static final String POLICY = "default-src 'none'; script-src 'self' 'nonce-%s'; style-src 'self'; img-src 'self'"
            + " data:; connect-src 'self'; font-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri"
            + " 'none'";

    private static final String SLOW = "slowslowslowslow";
    private static final String LINK =
            "{\"link\":\"https://r.lab.example/invitation?code=1\",\"expires\":\"2030-01-01T00:00:00Z\"}";
    private static final String SHARED =
            "{\"url\":\"https://r.lab.example/join?code=1\",\"until\":\"2030-01-01T00:00:00Z\"}";
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, List<BlockingQueue<String>>> streams = new java.util.concurrent.ConcurrentHashMap<>();
    /// The received requests other than GET, in the form `POST /api/v1/… <token>`.
    final List<String> unsafeCalls = new CopyOnWriteArrayList<>();

    final PortalSampleData samples = new PortalSampleData();
    volatile String language = "en";
    volatile String toolbarState = "";
    /// The branding settings.
    volatile Map<String, Object> branding = Map.of("logo", false, "contact", "");
    /// The methods by which the user can re-authenticate.
    volatile Map<String, Object> reauthentication = Map.of("password", "here");
    /// Whether the installation uses Kubernetes or Slurm.
    volatile boolean hasEngines;
    /// Whether API reads fail with 401.
    volatile boolean signedOut;
    /// The status with which the toolbar's requests fail, or 0.
    volatile int toolbarRefusal;
    /// The first path segment below `/api/v1/` of each completed request.
    final List<String> answered = new CopyOnWriteArrayList<>();
    /// Whether several event streams can be multiplexed into one.
    volatile boolean multiplexes = true;
    /// The features whose files and REST routes respond with 404.
    volatile List<String> deletedFeatures = List.of();

    PortalStandIn(int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
        toolbarState = samples.toolbarState("ready", null);
    }

    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    /// Sends an event to all current listeners on this path.
    void emit(String path, String event, Object data) {
        String text = data instanceof String ready ? ready : Json.text(data);
        streams.getOrDefault(path, List.of()).forEach(it -> it.add("event: " + event + "\ndata: " + text + "\n\n"));
    }

    int listeners(String path) {
        return streams.getOrDefault(path, List.of()).size();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            int refusal = toolbarRefusal;
            if (refusal != 0 && path.matches(".*/\\.carrel/(input|state)")) {
                // The status is in a header, because the browser would log a real error status.
                exchange.getResponseHeaders().set("X-Carrel-Status", Integer.toString(refusal));
                send(exchange, 200, "application/json", "{}");
            } else if (!exchange.getRequestMethod().equals("GET")) unsafe(exchange, path);
            else if (path.startsWith("/web/")) file(exchange, path.substring("/web/".length()));
            else if (path.equals("/favicon.ico")) file(exchange, "favicon.svg");
            else if (path.equals("/.carrel/events") && !multiplexes) send(exchange, 404, "text/plain", "no such page");
            else if (path.endsWith("/events")) stream(exchange, path);
            else if (path.startsWith("/api/v1/")) api(exchange, path.substring("/api/v1/".length()));
            else if (path.startsWith("/s/")) inSession(exchange, path);
            else page(exchange, path);
        }
    }

    private void page(HttpExchange exchange, String path) throws IOException {
        switch (path) {
            case "/" -> page(exchange, 200, "home", Map.of("title", "Carrel", "me", samples.me()));
            case "/cluster" -> page(exchange, 200, "cluster", Map.of("title", "Carrel", "me", samples.me()));
            case "/admin" -> page(exchange, 200, "admin", Map.of("title", "Carrel", "me", samples.me()));
            case "/apps/faithful" -> page(exchange, 200, "app", samples.managed());
            case "/history", "/audit", "/usage" ->
                page(
                        exchange,
                        200,
                        path.substring(1),
                        Map.of("title", "Carrel", "me", samples.me(), "zone", ApiProtocol.zoneId(samples.zone)));
            case "/pools" -> page(exchange, 200, "pools", Map.of("title", "Carrel", "me", samples.me()));
            case "/people" ->
                page(exchange, 200, "people", Map.of("title", "Carrel", "me", samples.me(), "mail", true));
            case "/account" -> {
                Map<String, Object> facts = new HashMap<>(reauthentication);
                facts.putAll(Map.of("title", "Carrel", "me", samples.me(), "publishes", true));
                page(exchange, 200, "account", facts);
            }
            case "/forgot-password" -> page(exchange, 200, "reset", Map.of("title", "Carrel", "step", "request"));
            case "/invitation" -> page(exchange, 200, "invitation", Map.of("title", "Carrel", "code", "1"));
            case "/sign-in" -> page(exchange, 200, "signin", Map.of("title", "Carrel", "next", "/"));
            case "/sign-in/uni/callback" -> page(exchange, 403, "signin", samples.rejectedByProvider());
            case "/ended" -> page(exchange, 200, "ended", samples.endedFacts());
            case "/full" -> page(exchange, 200, "notice", samples.full());
            case "/silent" -> page(exchange, 200, "unreachable", samples.nodeUnreachable());
            case "/silent-with-files" -> {
                Map<String, Object> facts = new HashMap<>(samples.nodeUnreachable());
                facts.put("filesOf", "ada");
                page(exchange, 200, "unreachable", facts);
            }
            case "/away" -> page(exchange, 200, "notice", samples.homeUnavailable());
            case "/sign-out" -> page(exchange, 200, "signout", samples.signOut());
            case "/join" -> page(exchange, 200, "join", samples.join());
            case "/join-by-asking" -> page(exchange, 200, "join", samples.askToJoin());
            case "/onward" -> page(exchange, 200, "onward", Map.of());
            // A 204 response keeps the browser on the current page.
            case "/stay" -> exchange.sendResponseHeaders(204, -1);
            case "/consent" -> page(exchange, 200, "consent", samples.consent());
            default -> {
                if (path.startsWith("/app/")) redirect(exchange, "/wait/" + SLOW);
                else if (path.startsWith("/wait/")) page(exchange, 200, "waiting", samples.waiting(path.substring(6)));
                else page(exchange, 404, "notice", samples.notFound());
            }
        }
    }

    private void page(HttpExchange exchange, int status, String name, Map<String, Object> facts) throws IOException {
        String nonce = "c2FtcGxl";
        Map<String, Object> housed = new HashMap<>(facts);
        housed.put("house", branding);
        housed.put("hasEngines", hasEngines);
        housed.put("tabs", samples.tabs());
        List<String> scripts =
                WebFiles.withSuffix(".js").stream().filter(it -> !isDeleted(it)).toList();
        String html = WebFiles.read(name + ".html", scripts)
                .replace("{{lang}}", language)
                .replace("{{nonce}}", nonce)
                .replace("{{name}}", "Carrel")
                .replace("{{onward}}", "/stay")
                .replace("{{words}}", "Continue")
                .replace("{{facts}}", Json.text(housed).replace("<", "\\u003c"));
        exchange.getResponseHeaders().set("Content-Security-Policy", POLICY.formatted(nonce));
        send(exchange, status, "text/html; charset=utf-8", html);
    }

    private void api(HttpExchange exchange, String path) throws IOException {
        if (signedOut) {
            refuse(exchange, 401, "{}");
            return;
        }
        List<String> parts = List.of(path.split("/"));
        if (deletedFeatures.contains(path.equals("machines") ? "pools" : parts.getFirst())) {
            refuse(exchange, 404, "{}");
            answered.add(parts.getFirst());
            return;
        }
        Object found = switch (parts.getFirst()) {
            case "me" ->
                switch (parts.getLast()) {
                    case "email" -> Map.of("address", "ada@lab.example", "canSend", true, "canReset", true);
                    case "secrets" -> samples.secrets();
                    default -> samples.me();
                };
            case "history" -> new HistoryInfo(samples.past(), List.of(), null);
            case "audit" ->
                samples.audit(
                        String.valueOf(exchange.getRequestURI().getQuery()).contains("before=mark"));
            case "deadlines", "course-memberships" -> new Items<>(List.of());
            case "apps", "app-titles" ->
                parts.equals(List.of("apps", "faithful")) ? samples.apps().getFirst() : new Items<>(samples.apps());
            case "machines" -> new Items<>(machines());
            case "branches" -> new Items<>(List.of());
            case "troubles" -> new Items<>(samples.alerts);
            case "connections" -> new Items<>(samples.connections);
            case "quotas" -> parts.size() == 1 ? new Items<>(List.of(samples.quota())) : samples.quota();
            case "pools" -> new PoolsInfo(samples.pools, List.of());
            case "users" -> new Items<>(samples.users());
            case "tokens" -> new Items<>(List.of(samples.token()));
            case "usage" ->
                samples.usage(
                        String.valueOf(exchange.getRequestURI().getQuery()).contains("step="));
            case "homes" -> samples.home();
            case "nodes" -> new Items<>(samples.nodes());
            case "sessions" -> parts.size() == 1 ? new Items<>(samples.sessions()) : one(parts.get(1));
            default -> Map.of();
        };
        if (path.endsWith("/written-files"))
            send(exchange, 200, "application/json", "{\"items\":[],\"unreachable\":[]}");
        else if (path.endsWith("/logs")) send(exchange, 200, "text/plain; charset=utf-8", samples.log());
        else send(exchange, 200, "application/json", Json.text(found));
        answered.add(parts.getFirst());
    }

    private List<MachineInfo> machines() {
        boolean isReleased = unsafeCalls.stream().anyMatch(it -> it.startsWith("DELETE /api/v1/machines/desk "));
        return isReleased ? List.of() : List.of(new MachineInfo("desk", "http://localhost/i-0001_ada/"));
    }

    private SessionInfo one(String id) {
        return samples.sessions().stream()
                .filter(it -> it.id().equals(id))
                .findFirst()
                .orElseGet(() -> samples.starting(id));
    }

    private void unsafe(HttpExchange exchange, String path) throws IOException {
        String token = exchange.getRequestHeaders().getFirst("X-Carrel-Token");
        unsafeCalls.add(exchange.getRequestMethod() + " " + path + " " + token);
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        boolean sure = "sure".equals(exchange.getRequestHeaders().getFirst("X-Carrel-Confirmation"));
        if (path.equals("/sign-in")) signIn(exchange, form(body));
        else if (path.endsWith("/confirmation")) send(exchange, 200, "application/json", "{\"confirmation\":\"sure\"}");
        else if (path.endsWith("/roster") && !sure) refuse(exchange, 403, "{\"type\":\"urn:carrel:confirm\"}");
        else if (path.endsWith("/share")) send(exchange, 200, "application/json", SHARED);
        else if (path.endsWith("/users") || path.endsWith("/open-invitations"))
            send(exchange, 201, "application/json", LINK);
        else if (path.endsWith("/roster")) send(exchange, 200, "application/json", Json.text(samples.roster()));
        else if (path.endsWith("/.carrel/input")) exchange.sendResponseHeaders(204, -1);
        else if (path.contains("/.carrel/")) send(exchange, 200, "application/json", toolbarState);
        else send(exchange, 200, "application/json", "{}");
    }

    private void signIn(HttpExchange exchange, Map<String, String> form) throws IOException {
        if ("reading".equals(form.get("password"))) {
            redirect(exchange, form.getOrDefault("next", "/"));
        } else {
            Map<String, Object> facts = new LinkedHashMap<>(Map.of("title", "Carrel", "next", "/", "problem", "wrong"));
            facts.put("user", form.getOrDefault("user", ""));
            page(exchange, 200, "signin", facts);
        }
    }

    private static Map<String, String> form(String body) {
        return List.of(body.split("&")).stream()
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> decoded(pair.length > 1 ? pair[1] : "")));
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    /// Serves a sample app page that includes the toolbar script, and the toolbar's routes.
    private void inSession(HttpExchange exchange, String path) throws IOException {
        int beside = path.indexOf("/.carrel/");
        String rest = beside < 0 ? "" : path.substring(beside + "/.carrel/".length());
        if (beside < 0) send(exchange, 200, "text/html; charset=utf-8", samples.appPage());
        else if (rest.equals("handover")) send(exchange, 200, "application/json", "{}");
        else if (rest.equals("state")) send(exchange, 200, "application/json", toolbarState);
        else file(exchange, rest.startsWith("web/") ? rest.substring(4) : rest);
    }

    private void stream(HttpExchange exchange, String path) throws IOException {
        BlockingQueue<String> mine = new LinkedBlockingQueue<>();
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        List<BlockingQueue<String>> all = streams.computeIfAbsent(path, missing -> new CopyOnWriteArrayList<>());
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(": hello\n\n".getBytes(StandardCharsets.UTF_8));
            out.flush();
            all.add(mine);
            while (true) {
                String event = mine.poll(1, TimeUnit.SECONDS);
                out.write((event == null ? ":\n\n" : event).getBytes(StandardCharsets.UTF_8));
                out.flush();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (IOException gone) {
            // The browser has closed the stream, which is normal.
        } finally {
            all.remove(mine);
        }
    }

    private boolean isDeleted(String file) {
        return deletedFeatures.contains(WebFiles.owner(file));
    }

    private void file(HttpExchange exchange, String asked) throws IOException {
        String name = asked.equals("logo") ? "logo.svg" : asked;
        if (!WebFiles.exists(name) || isDeleted(name)) {
            send(exchange, 404, "text/plain", "no such file");
            return;
        }
        String type = switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "js" -> "text/javascript; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            case "json" -> "application/json";
            default -> "text/plain; charset=utf-8";
        };
        send(exchange, 200, type, new String(WebFiles.served(name), StandardCharsets.UTF_8));
    }

    /// Sends an error response in the same way as `ExpectedRefusals`.
    private static void refuse(HttpExchange exchange, int status, String problem) throws IOException {
        String expects = exchange.getRequestHeaders().getFirst("X-Carrel-Expects");
        boolean expected = expects != null && expects.contains(Integer.toString(status));
        if (expected) exchange.getResponseHeaders().set("X-Carrel-Status", Integer.toString(status));
        send(exchange, expected ? 200 : status, "application/problem+json", problem);
    }

    private static void redirect(HttpExchange exchange, String location) throws IOException {
        exchange.getResponseHeaders().set("Location", location);
        exchange.sendResponseHeaders(303, -1);
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    /// Sends a start progress event to the wait page.
    void progress(String stage, int ahead, Message sentence, List<String> log) {
        emit(
                "/api/v1/sessions/" + SLOW + "/events",
                "progress",
                new ProgressInfo(
                        stage,
                        ahead,
                        stage.equals("fetching") ? 43 : null,
                        sentence == null ? null : sentence.text(),
                        log,
                        null,
                        sentence));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    /// Serves the pages on the port given until it is killed.
    public static void main(String[] arguments) throws Exception {
        try (PortalStandIn portal = new PortalStandIn(Integer.parseInt(arguments[0]))) {
            System.out.println(portal.url("/"));
            new java.util.concurrent.CountDownLatch(1).await();
        }
    }
}
