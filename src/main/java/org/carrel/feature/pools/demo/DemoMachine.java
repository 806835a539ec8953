package org.carrel.feature.pools.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.inside.MachineLoad;
import org.carrel.feature.pools.inside.OwnershipFile;
import org.carrel.feature.pools.inside.PoolMachineAgentServer;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Status;

/// A simulated machine of `DemoMachines`. It consists of a web server with one page, and the same agent that real
/// machines run.
final class DemoMachine implements MachineLoad {
    private static final String PAGE = """
            <!doctype html><html lang="en"><head><meta charset="utf-8"><title>%1$s</title><link rel="icon" href="data:,">
            <meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark"></head>
            <body><main><h1>%1$s</h1><p>This page simulates a machine in the pool %2$s. It is assigned to you, %3$s, until you release it.</p>
            <p>You requested %4$s</p><p><a href="/">My sessions</a></p></main>
            <script>if (location.hostname.endsWith(".localhost")) document.links[0].hostname = "localhost";</script></body></html>
            """;

    final SlotToken token;
    private final String id;
    private final InstantSource time;
    private final Instant launchedAt;
    private final HttpServer web;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final PoolMachineAgentServer agent;
    private Optional<Instant> ended = Optional.empty();
    private RentedMachine.Notes notes = RentedMachine.Notes.NONE;

    /// @param id the simulated instance ID
    /// @param orderKey the public key that verifies pool managers' commands
    /// @param directory the directory for the ownership record
    DemoMachine(SlotToken token, String id, String orderKey, Path directory, InstantSource time) throws IOException {
        this.token = token;
        this.id = id;
        this.time = time;
        this.launchedAt = time.instant();
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        this.web = HttpServer.create(any, 16);
        web.setExecutor(threads);
        web.createContext("/", this::servePage);
        PoolMachineAgentServer.Environment site =
                new PoolMachineAgentServer.Environment(token, orderKey, web.getAddress(), this, time, this::terminate);
        this.agent = PoolMachineAgentServer.open(site, new OwnershipFile(directory), launchedAt, id, any);
        web.start();
    }

    private void servePage(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            String user =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("X-Carrel-User"), "nobody");
            String target = escapeHtml(exchange.getRequestURI().toString());
            byte[] page =
                    PAGE.formatted(id, token.pool(), escapeHtml(user), target).getBytes(StandardCharsets.UTF_8);
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
            exchange.sendResponseHeaders(200, head ? -1 : page.length);
            if (!head) exchange.getResponseBody().write(page);
        }
    }

    private static String escapeHtml(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    synchronized Status status() {
        return ended.isPresent() ? Status.ENDED : Status.RUNNING;
    }

    synchronized boolean endedBefore(Instant then) {
        return ended.filter(at -> at.isBefore(then)).isPresent();
    }

    synchronized void note(RentedMachine.Notes next) {
        notes = next;
    }

    synchronized Found found() {
        boolean on = ended.isEmpty();
        Optional<InetSocketAddress> webAddress = on ? Optional.of(web.getAddress()) : Optional.empty();
        Optional<URI> url = webAddress.map(address -> URI.create("http://127.0.0.1:" + address.getPort()));
        return new Found(
                new RentedMachine(token, status(), launchedAt, ended, notes, false),
                new MachineDetails(id, "demo", launchedAt, url, Optional.empty(), Map.of("Purpose", "RStudio")),
                on ? Optional.of(agent.address()) : Optional.empty(),
                webAddress,
                Optional.empty(),
                Optional.empty());
    }

    /// Terminates the machine. The agent also calls this method when it is told to power off.
    void terminate() {
        synchronized (this) {
            if (ended.isPresent()) return;
            ended = Optional.of(time.instant());
        }
        // Stop in the background, so that the current request still gets its response.
        Thread.ofVirtual().start(() -> {
            agent.close();
            web.stop(0);
            threads.shutdownNow();
        });
    }

    /// Always returns 0, because only the user's requests count as activity on a simulated machine.
    @Override
    public double cpuPercent() {
        return 0;
    }

    @Override
    public int connections(int port) {
        return 0;
    }
}
