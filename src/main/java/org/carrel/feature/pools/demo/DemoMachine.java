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
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.inside.Load;
import org.carrel.feature.pools.inside.OwnershipFile;
import org.carrel.feature.pools.inside.OwnershipKeeper;
import org.carrel.feature.pools.service.Pools.Rented;

/// One of `DemoMachines`: a web server with one page, and the agent that real machines have inside.
final class DemoMachine implements Load {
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
    private final Instant began;
    private final HttpServer web;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final OwnershipKeeper inside;
    private Optional<Instant> ended = Optional.empty();
    private RentedMachine.Notes notes = RentedMachine.Notes.NONE;

    /// @param id        as an engine would call it
    /// @param orderKey  by which orders of managers are known
    /// @param directory for the ownership record
    DemoMachine(SlotToken token, String id, String orderKey, Path directory, InstantSource time) throws IOException {
        this.token = token;
        this.id = id;
        this.time = time;
        this.began = time.instant();
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        this.web = HttpServer.create(any, 16);
        web.setExecutor(threads);
        web.createContext("/", this::answer);
        OwnershipKeeper.Site site = new OwnershipKeeper.Site(token, orderKey, web.getAddress(), this, time, this::end);
        this.inside = OwnershipKeeper.open(site, new OwnershipFile(directory), began, id, any);
        web.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            String user =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("X-Carrel-User"), "nobody");
            byte[] page = PAGE.formatted(
                            id,
                            token.pool(),
                            safe(user),
                            safe(exchange.getRequestURI().toString()))
                    .getBytes(StandardCharsets.UTF_8);
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
            exchange.sendResponseHeaders(200, head ? -1 : page.length);
            if (!head) exchange.getResponseBody().write(page);
        }
    }

    private static String safe(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    synchronized Standing standing() {
        return ended.isPresent() ? Standing.ENDED : Standing.RUNNING;
    }

    synchronized boolean endedBefore(Instant then) {
        return ended.filter(at -> at.isBefore(then)).isPresent();
    }

    synchronized void note(RentedMachine.Notes next) {
        notes = next;
    }

    synchronized Found found() {
        boolean on = ended.isEmpty();
        return new Found(
                new RentedMachine(token, standing(), began, ended, notes, false),
                new Rented(
                        id,
                        "demo",
                        began,
                        on
                                ? Optional.of(URI.create(
                                        "http://127.0.0.1:" + web.getAddress().getPort()))
                                : Optional.empty(),
                        Optional.empty(),
                        Map.of("Purpose", "RStudio")),
                on ? Optional.of(inside.address()) : Optional.empty(),
                on ? Optional.of(web.getAddress()) : Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// Also by itself, when it is told to switch itself off.
    void end() {
        synchronized (this) {
            if (ended.isPresent()) return;
            ended = Optional.of(time.instant());
        }
        // whoever told it to is still answered
        Thread.ofVirtual().start(() -> {
            inside.close();
            web.stop(0);
            threads.shutdownNow();
        });
    }

    /// What it does is seen by its user's requests alone.
    @Override
    public double cpuPercent() {
        return 0;
    }

    @Override
    public int connections(int port) {
        return 0;
    }
}
