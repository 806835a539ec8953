package org.carrel.feature.pools.inside;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.feature.pools.service.MachineAgentProtocol;
import org.carrel.feature.pools.service.MachineAgentProtocol.OrderRequest;
import org.carrel.feature.pools.service.MachineAgentProtocol.OrderResponse;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.WebServerProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The agent on a pool machine. It maintains the machine's `OwnershipRecord`, and writes each change to disk before
/// reporting it. A single lock is sufficient, because commands are rare.
public final class PoolMachineAgentServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PoolMachineAgentServer.class);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(5);

    /// @param token this machine's slot token, from its user data
    /// @param orderKey the public key that verifies commands, from the user data
    /// @param web the address of the web server that the user connects to
    /// @param load reports the machine's activity
    /// @param switchOff powers the machine off
    public record Environment(
            SlotToken token,
            String orderKey,
            InetSocketAddress web,
            MachineLoad load,
            InstantSource time,
            Runnable switchOff) {}

    private final Environment environment;
    private final OwnershipFile file;
    private final Instant booted;
    private final HttpServer server;
    private final Loop monitor = Loop.of("inside", TICK_INTERVAL, this::runRound);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private OwnershipFile.State state;
    private Instant lastInput = Instant.MIN;
    private Instant lastBusy = Instant.MIN;
    private double cpuPercent;
    private int connections;
    /// Whether a pool manager reports user input. If not, any open connection counts as activity.
    private boolean receivesInputReports;

    /// @param booted when the machine was powered on
    /// @param boot an ID that changes with every boot
    private PoolMachineAgentServer(
            Environment environment, OwnershipFile file, Instant booted, String boot, InetSocketAddress listen)
            throws IOException {
        this.environment = environment;
        this.file = file;
        this.booted = booted;
        this.state = file.read().orElse(new OwnershipFile.State(boot, OwnershipRecord.FRESH, booted));
        if (!state.boot().equals(boot))
            update(new OwnershipFile.State(boot, state.ownership().booted(), state.since()));
        this.server = HttpServer.create(listen, 16);
        server.setExecutor(threads);
        server.createContext(MachineAgentProtocol.PATH, this::handle);
    }

    public static PoolMachineAgentServer open(
            Environment environment, OwnershipFile file, Instant booted, String boot, InetSocketAddress listen)
            throws IOException {
        PoolMachineAgentServer agent = new PoolMachineAgentServer(environment, file, booted, boot, listen);
        agent.server.start();
        agent.monitor.start();
        return agent;
    }

    /// Returns the address on which the agent listens.
    public InetSocketAddress address() {
        return server.getAddress();
    }

    private Trigger runRound() throws InterruptedException {
        try {
            tick();
            return Trigger.cadence(TICK_INTERVAL);
        } catch (IOException full) {
            log.error(
                    "could not write the file that records this machine's assigned user cause=\"{}\"", full.toString());
            ended.countDown();
            return Trigger.END;
        }
    }

    /// Checks whether the web server has come up, and samples the machine's activity.
    void tick() throws IOException {
        boolean isPreparing = ownership() instanceof Ownership.Preparing;
        boolean isUp = isPreparing && WebServerProbe.isResponding(environment.web());
        double cpu = environment.load().cpuPercent();
        int open = environment.load().connections(environment.web().getPort());
        boolean isDoomed = environment.load().isBeingReclaimed();
        synchronized (this) {
            Instant now = environment.time().instant();
            cpuPercent = cpu;
            connections = open;
            if (IdleDecision.isBusy(false, cpu)) lastBusy = now;
            if (!receivesInputReports && open > 0) lastInput = now;
            if (isDoomed) update(state.ownership().reclaimed(), now);
            if (isUp) update(state.ownership().ready(Duration.between(booted, now), Optional.empty()), now);
        }
    }

    /// Waits until the agent stops, which happens when the ownership record can no longer be written.
    public void awaitEnd() throws InterruptedException {
        ended.await();
    }

    public synchronized Ownership ownership() {
        return state.ownership().whose();
    }

    private void update(OwnershipRecord ownership, Instant now) throws IOException {
        boolean hasChanged = !ownership.whose().equals(state.ownership().whose());
        update(new OwnershipFile.State(state.boot(), ownership, hasChanged ? now : state.since()));
        if (hasChanged)
            log.info("machine ownership changed to={} user={}", MachineAgentProtocol.word(ownership.whose()), user());
    }

    private String user() {
        return state.ownership().whose() instanceof Ownership.Held(var user) ? user.value() : "-";
    }

    private void update(OwnershipFile.State next) throws IOException {
        if (next.equals(state)) return;
        file.write(next);
        state = next;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readNBytes(MachineAgentProtocol.MAX_BYTES + 1);
            Optional<OrderRequest> request =
                    verify(body, exchange.getRequestHeaders().getFirst(MachineAgentProtocol.SIGNATURE));
            if (request.isEmpty()) {
                exchange.sendResponseHeaders(403, -1);
                return;
            }
            OrderResponse response = execute(request.get());
            byte[] answer = MachineAgentProtocol.bytes(response);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(response.whose() == null ? 409 : 200, answer.length);
            exchange.getResponseBody().write(answer);
        } catch (IllegalArgumentException wrong) {
            log.warn("received an invalid command with a valid signature cause=\"{}\"", wrong.getMessage());
        }
        if (ownership() instanceof Ownership.Resting) environment.switchOff().run();
    }

    private Optional<OrderRequest> verify(byte[] body, @org.jspecify.annotations.Nullable String signature)
            throws IOException {
        if (body.length > MachineAgentProtocol.MAX_BYTES
                || signature == null
                || !OrderKey.verify(environment.orderKey(), body, signature)) return Optional.empty();
        OrderRequest request = MachineAgentProtocol.read(body, OrderRequest.class);
        Duration age = Duration.between(
                Instant.ofEpochSecond(request.at()), environment.time().instant());
        boolean isFresh = age.abs().compareTo(MachineAgentProtocol.MAX_AGE) <= 0;
        return isFresh && request.to().equals(environment.token().text()) ? Optional.of(request) : Optional.empty();
    }

    private synchronized OrderResponse execute(OrderRequest request) throws IOException {
        Instant now = environment.time().instant();
        Long input = request.input();
        if (input != null) {
            receivesInputReports = true;
            Instant at = now.minusSeconds(input);
            if (at.isAfter(lastInput)) lastInput = at;
        }
        OwnershipRecord.Step step = state.ownership().on(request.epoch(), request.decode(), use(now));
        update(step.next(), now);
        long epoch = state.ownership().epoch();
        return step.response()
                .map(whose -> OrderResponse.of(epoch, whose, use(now)))
                .orElseGet(() -> new OrderResponse(epoch, null, null, null));
    }

    private ActivitySignals use(Instant now) {
        Duration age = positive(Duration.between(state.since(), now));
        return new ActivitySignals(
                age, since(lastInput, now, age), connections, false, cpuPercent, since(lastBusy, now, age));
    }

    /// Returns the time since an event, but at most the time since the machine was assigned to its current user.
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
        monitor.stop();
        ended.countDown();
        server.stop(0);
        threads.shutdownNow();
        threads.close();
    }
}
