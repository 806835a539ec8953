package org.carrel.feature.pools.inside;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.UseSignals;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.OrderWords;
import org.carrel.feature.pools.service.OrderWords.Asked;
import org.carrel.feature.pools.service.OrderWords.Told;
import org.carrel.feature.pools.service.WebPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the machine's `OwnershipRecord`: on its disk before anybody hears of a change. One lock guards it; orders
/// are few.
public final class OwnershipKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OwnershipKeeper.class);
    private static final Duration BEAT = Duration.ofSeconds(5);

    /// @param token     which machine this is, from its user data
    /// @param orderKey  whose orders count, from its user data
    /// @param web       the web server its user will use
    /// @param load      what the machine does
    /// @param switchOff what switches it off
    public record Site(
            SlotToken token,
            String orderKey,
            InetSocketAddress web,
            Load load,
            InstantSource time,
            Runnable switchOff) {}

    private final Site site;
    private final OwnershipFile file;
    private final Instant booted;
    private final HttpServer server;
    private final Thread looking = Thread.ofVirtual().name("inside").unstarted(this::look);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private OwnershipFile.Page page;
    private Instant lastInput = Instant.MIN;
    private Instant lastBusy = Instant.MIN;
    private double cpuPercent;
    private int connections;
    /// otherwise an open page counts as use
    private boolean isToldOfInput;

    /// @param booted when the machine was switched on
    /// @param boot   another word after each time it is
    private OwnershipKeeper(Site site, OwnershipFile file, Instant booted, String boot, InetSocketAddress listen)
            throws IOException {
        this.site = site;
        this.file = file;
        this.booted = booted;
        this.page = file.read().orElse(new OwnershipFile.Page(boot, OwnershipRecord.FRESH, booted));
        if (!page.boot().equals(boot))
            turn(new OwnershipFile.Page(boot, page.book().booted(), page.since()));
        this.server = HttpServer.create(listen, 16);
        server.setExecutor(threads);
        server.createContext(OrderWords.PATH, this::answer);
    }

    public static OwnershipKeeper open(
            Site site, OwnershipFile file, Instant booted, String boot, InetSocketAddress listen) throws IOException {
        OwnershipKeeper inside = new OwnershipKeeper(site, file, booted, boot, listen);
        inside.server.start();
        inside.looking.start();
        return inside;
    }

    /// where it listens
    public InetSocketAddress address() {
        return server.getAddress();
    }

    private void look() {
        try {
            while (true) {
                beat();
                Thread.sleep(BEAT);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException full) {
            log.error(
                    "could not write the file that records this machine's assigned user cause=\"{}\"", full.toString());
        }
    }

    /// Looks whether the web server answers now, and what the machine does.
    void beat() throws IOException {
        boolean isPreparing = whose() instanceof Ownership.Preparing;
        boolean isUp = isPreparing && WebPort.answers(site.web());
        double cpu = site.load().cpuPercent();
        int open = site.load().connections(site.web().getPort());
        boolean isDoomed = site.load().isDoomed();
        synchronized (this) {
            Instant now = site.time().instant();
            cpuPercent = cpu;
            connections = open;
            if (IdleDecision.isBusy(false, cpu)) lastBusy = now;
            if (!isToldOfInput && open > 0) lastInput = now;
            if (isDoomed) turn(page.book().doomed(), now);
            if (isUp) turn(page.book().ready(Duration.between(booted, now), Optional.empty()), now);
        }
    }

    /// Returns when the agent has stopped; it does when its book can't be written any more.
    public void awaitEnd() throws InterruptedException {
        looking.join();
    }

    public synchronized Ownership whose() {
        return page.book().whose();
    }

    private void turn(OwnershipRecord book, Instant now) throws IOException {
        boolean isNews = !book.whose().equals(page.book().whose());
        turn(new OwnershipFile.Page(page.boot(), book, isNews ? now : page.since()));
        if (isNews) log.info("machine ownership changed to={} user={}", OrderWords.word(book.whose()), user());
    }

    private String user() {
        return page.book().whose() instanceof Ownership.Held(var user) ? user.value() : "-";
    }

    private void turn(OwnershipFile.Page next) throws IOException {
        if (next.equals(page)) return;
        file.write(next);
        page = next;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] words = exchange.getRequestBody().readNBytes(OrderWords.BYTES_MOST + 1);
            Optional<Asked> asked = proved(words, exchange.getRequestHeaders().getFirst(OrderWords.SIGNATURE));
            if (asked.isEmpty()) {
                exchange.sendResponseHeaders(403, -1);
                return;
            }
            Told told = follow(asked.get());
            byte[] answer = OrderWords.bytes(told);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(told.whose() == null ? 409 : 200, answer.length);
            exchange.getResponseBody().write(answer);
        } catch (IllegalArgumentException wrong) {
            log.warn("received an invalid command with a valid signature cause=\"{}\"", wrong.getMessage());
        }
        if (whose() instanceof Ownership.Resting) site.switchOff().run();
    }

    private Optional<Asked> proved(byte[] words, @org.jspecify.annotations.Nullable String signature)
            throws IOException {
        if (words.length > OrderWords.BYTES_MOST
                || signature == null
                || !OrderKey.isSigned(site.orderKey(), words, signature)) return Optional.empty();
        Asked asked = OrderWords.read(words, Asked.class);
        Duration age =
                Duration.between(Instant.ofEpochSecond(asked.at()), site.time().instant());
        boolean isFresh = age.abs().compareTo(OrderWords.LIFE) <= 0;
        return isFresh && asked.to().equals(site.token().text()) ? Optional.of(asked) : Optional.empty();
    }

    private synchronized Told follow(Asked asked) throws IOException {
        Instant now = site.time().instant();
        Long input = asked.input();
        if (input != null) {
            isToldOfInput = true;
            Instant at = now.minusSeconds(input);
            if (at.isAfter(lastInput)) lastInput = at;
        }
        OwnershipRecord.Step step = page.book().on(asked.epoch(), asked.meant(), use(now));
        turn(step.next(), now);
        long epoch = page.book().epoch();
        return step.told()
                .map(whose -> Told.of(epoch, whose, use(now)))
                .orElseGet(() -> new Told(epoch, null, null, null));
    }

    private UseSignals use(Instant now) {
        Duration age = positive(Duration.between(page.since(), now));
        return new UseSignals(
                age, since(lastInput, now, age), connections, false, cpuPercent, since(lastBusy, now, age));
    }

    /// What was before it was this user's doesn't count.
    private static Duration since(Instant last, Instant now, Duration age) {
        if (last.equals(Instant.MIN)) return age;
        Duration since = positive(Duration.between(last, now));
        return since.compareTo(age) < 0 ? since : age;
    }

    private static Duration positive(Duration time) {
        return time.isNegative() ? Duration.ZERO : time;
    }

    @Override
    public void close() {
        looking.interrupt();
        server.stop(0);
        threads.shutdownNow();
        threads.close();
    }
}
