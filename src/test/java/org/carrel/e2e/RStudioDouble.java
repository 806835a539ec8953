package org.carrel.e2e;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A test double for RStudio Server, which is not available from the package sources that the tests use. It implements
/// the protocol between the page and the session, without running R.
///
/// The contract was derived from the source of rstudio/rstudio and has not been verified against a real server:
/// - `POST /rpc/client_init` creates a client ID. Requests with any other ID are rejected, so the newest tab owns the
///   session.
/// - `POST /events/get_events` is implemented by `RStudioEvents` (SessionClientEventService.cpp).
/// - `POST /rpc/console_input` delivers its output only as events.
/// - Rejections are JSON-RPC errors with status 200. The `X-RS-CSRF-Token` header must equal the `rs-csrf-token`
///   cookie.
/// - The connection is closed after each response (AsyncConnectionImpl.hpp).
/// - The page, `rstudio/index.html`, handles failures like RemoteServer.java, RemoteServerEventListener.java and
///   RpcRequest.java.
///
/// The double omits sign-in (where the real server creates the token), suspension, asynchronous responses, ports,
/// terminals, uploads and the separate rserver process. It adds `GET /unacknowledged` for tests.
final class RStudioDouble {
    private static final int MAX_BODY_BYTES = 1 << 16;
    private static final int UNAUTHORIZED = 3;
    private static final int METHOD_NOT_FOUND = 7;
    private static final Pattern CLIENT = Pattern.compile("\"clientId\":\"([^\"]*)\"");
    private static final Pattern NUMBER = Pattern.compile("\"params\":\\[(-?\\d+)");
    private static final Pattern TEXT = Pattern.compile("\"params\":\\[\"([^\"]*)\"");
    private static final Pattern TOKEN = Pattern.compile("(?:^|; *)rs-csrf-token=([^;]*)");
    /// The only supported console command. `say LINES AT_ONCE MILLISECONDS` prints numbered lines in batches, with
    /// a pause after each batch. If `LINE FILE` is appended, the output stops after that line until the file
    /// exists.
    private static final Pattern SAY = Pattern.compile("say (\\d+) (\\d+) (\\d+)(?: (\\d+) (\\S+))?");

    private final RStudioEvents events = new RStudioEvents();

    private RStudioDouble() {}

    /// Starts the server.
    /// @param args the loopback port to listen on
    public static void main(String[] args) throws IOException {
        RStudioDouble session = new RStudioDouble();
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", session::handle);
        server.start();
        session.events.serve();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readNBytes(MAX_BODY_BYTES), StandardCharsets.UTF_8);
        if (path.equals("/")) {
            page(exchange);
            return;
        }
        if (path.equals("/unacknowledged")) {
            RStudioEvents.send(exchange, "text/plain", Integer.toString(events.unacknowledged()));
            return;
        }
        String token = cookie(exchange);
        if (token.isEmpty() || !token.equals(exchange.getRequestHeaders().getFirst("X-RS-CSRF-Token"))) {
            RStudioEvents.error(exchange, UNAUTHORIZED, "Unauthorized");
            return;
        }
        switch (path) {
            case "/rpc/client_init" -> {
                String client = UUID.randomUUID().toString();
                events.newClient(client);
                RStudioEvents.result(exchange, "{\"clientId\":\"" + client + "\"}");
            }
            case "/events/get_events" ->
                events.poll(exchange, first(CLIENT, body), Integer.parseInt(first(NUMBER, body)));
            case "/rpc/console_input" -> {
                if (!events.isClient(first(CLIENT, body))) {
                    RStudioEvents.error(exchange, RStudioEvents.INVALID_CLIENT_ID, "Invalid client id");
                    return;
                }
                run(first(TEXT, body));
                RStudioEvents.result(exchange, "null");
            }
            default -> RStudioEvents.error(exchange, METHOD_NOT_FOUND, "Method not found");
        }
    }

    private void run(String input) {
        events.add("console_write_input", "\"" + input + "\\n\"");
        Matcher say = SAY.matcher(input);
        if (!say.matches()) {
            events.add("console_prompt", "\"> \"");
            return;
        }
        int lines = Integer.parseInt(say.group(1));
        int atOnce = Integer.parseInt(say.group(2));
        Duration pause = Duration.ofMillis(Long.parseLong(say.group(3)));
        int held = say.group(4) == null ? 0 : Integer.parseInt(say.group(4));
        Thread.ofVirtual().start(() -> {
            for (int line = 1; line <= lines; line++) {
                events.add("console_output", "{\"console\":\"\",\"text\":\"" + line + "\\n\"}");
                while (line == held && !Files.exists(Path.of(say.group(5)))) LockSupport.parkNanos(pause.toNanos());
                if (line % atOnce == 0) LockSupport.parkNanos(pause.toNanos());
            }
            events.add("console_prompt", "\"> \"");
        });
    }

    private static void page(HttpExchange exchange) throws IOException {
        String token = cookie(exchange);
        if (token.isEmpty()) {
            token = UUID.randomUUID().toString();
            exchange.getResponseHeaders().set("Set-Cookie", "rs-csrf-token=" + token + "; Path=/; HttpOnly");
        }
        try (InputStream page = RStudioDouble.class.getResourceAsStream("/rstudio/index.html")) {
            if (page == null) throw new IOException("rstudio/index.html is missing");
            String text = new String(page.readAllBytes(), StandardCharsets.UTF_8);
            RStudioEvents.send(exchange, "text/html; charset=utf-8", text.replace("#csrf-token#", token));
        }
    }

    private static String cookie(HttpExchange exchange) {
        String cookies = exchange.getRequestHeaders().getFirst("Cookie");
        return cookies == null ? "" : first(TOKEN, cookies);
    }

    private static String first(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() ? matcher.group(1) : "";
    }
}
