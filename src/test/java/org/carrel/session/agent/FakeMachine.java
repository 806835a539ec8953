package org.carrel.session.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Workspace;
import org.carrel.launch.AppImages;
import org.carrel.launch.AttachedServer;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.MemoryAccounting;
import org.carrel.launch.MemoryControl;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;

/// A fake launcher whose simulated programs survive agent restarts and listen on real sockets. The first argument of
/// the command selects the behavior:
///
/// - "answers" responds normally.
/// - "slow" responds after `startupDelayMillis`.
/// - "silent" listens but never responds.
/// - "deaf" never listens.
/// - "exits" exits with the status in the second argument.
/// - "unlaunchable" fails to launch.
/// - "stubborn" responds, and ignores every signal except KILL.
/// - "squatted" has its port taken by another process.
/// - "failing" responds with status 500.
/// - "saving" reacts to a stop by saving its state until the test ends the program.
final class FakeMachine implements LocalLauncher, LocalProcesses, AppImages, AttachedServer, MemoryAccounting {
    volatile Optional<FakeSwap> swap = Optional.empty();

    static final class FakeProcess {
        final SessionId id;
        final LaunchSpec spec;
        final long pid;
        final AtomicLong cpuNanos = new AtomicLong();
        volatile boolean runsTerminalCommand;
        final List<Signal> signals = new ArrayList<>();
        final AtomicBoolean answers = new AtomicBoolean();
        volatile Optional<WorkloadStatus> end = Optional.empty();
        Optional<ServerSocketChannel> listening = Optional.empty();

        FakeProcess(SessionId id, LaunchSpec spec, long pid) {
            this.id = id;
            this.spec = spec;
            this.pid = pid;
        }

        String behavior() {
            return spec.program().argv().getFirst();
        }

        boolean isAlive() {
            return end.isEmpty();
        }
    }

    final Map<Long, FakeProcess> processes = new ConcurrentHashMap<>();
    final AtomicInteger launches = new AtomicInteger();
    final AtomicInteger running = new AtomicInteger();
    final AtomicInteger checksWhileSaving = new AtomicInteger();
    final AtomicInteger maxRunning = new AtomicInteger();
    final List<SessionId> cleaned = new java.util.concurrent.CopyOnWriteArrayList<>();
    final List<SessionId> launchOrder = new java.util.concurrent.CopyOnWriteArrayList<>();
    /// The number of calls to `forget` that will still fail.
    final AtomicInteger forgetFailures = new AtomicInteger();
    volatile long startupDelayMillis = 200;
    /// The counters of every session.
    volatile MemoryCounters memoryCounters = new MemoryCounters(0, new MemoryCounters.Level(1L << 30, 0), List.of());

    final AtomicInteger memoryReadings = new AtomicInteger();
    /// The version of the image or files from which new sessions start.
    volatile Optional<String> edition = Optional.empty();
    /// If present, simulates an attached server. The value is the number of times that a signaled process is
    /// immediately replaced by a new process.
    volatile Optional<AtomicInteger> respawns = Optional.empty();
    /// Holds the simulated download at 50 percent until the latch opens.
    volatile CountDownLatch fetching = new CountDownLatch(0);
    private final AtomicLong pids = new AtomicLong(100);
    private final Path root;
    private final Path run;

    FakeMachine(Path root, Path run) {
        this.run = run;
        this.root = root;
    }

    @Override
    public String name() {
        return "fake";
    }

    @Override
    public boolean supports(App app) {
        return app.attachment().isPresent() == attaches();
    }

    @Override
    public Optional<String> contentVersion(App app) {
        return edition;
    }

    @Override
    public void prepare(App app, ProgressListener progress) throws InterruptedException {
        if (fetching.getCount() == 0) return;
        progress.onProgress(50);
        fetching.await();
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException {
        launches.incrementAndGet();
        if (spec.program().argv().getFirst().equals("unlaunchable"))
            throw new LaunchException("there is no such program");
        FakeProcess work = new FakeProcess(spec.id(), spec, pids.incrementAndGet());
        try {
            Files.createDirectories(directory(spec.id()));
            print(spec.id(), "hello from " + spec.program().argv());
            switch (work.behavior()) {
                case "deaf" -> {}
                case "exits" -> {
                    print(spec.id(), "Error: no such package");
                    work.end = Optional.of(new WorkloadStatus.Exited(
                            Integer.parseInt(spec.program().argv().get(1))));
                }
                default -> listen(work);
            }
        } catch (IOException e) {
            throw new LaunchException("the fake machine broke: " + e, e);
        }
        processes.put(work.pid, work);
        launchOrder.add(spec.id());
        if (work.isAlive()) maxRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
        return handle(work);
    }

    private void listen(FakeProcess work) throws IOException {
        ServerSocketChannel server;
        switch (work.spec.endpoint()) {
            case Endpoint.Unix(var path) -> {
                Files.createDirectories(Path.of(path).getParent());
                server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                server.bind(UnixDomainSocketAddress.of(path));
            }
            case Endpoint.Tcp(var port) -> {
                server = ServerSocketChannel.open();
                server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            }
        }
        work.listening = Optional.of(server);
        long startedAt = System.nanoTime();
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    SocketChannel client = server.accept();
                    Thread.ofVirtual().start(() -> answer(work, client, startedAt));
                }
            } catch (IOException e) {
                // The socket was closed because the program ended.
            }
        });
    }

    private void answer(FakeProcess work, SocketChannel client, long startedAt) {
        try (client) {
            client.read(ByteBuffer.allocate(4096));
            if (work.behavior().equals("silent")) {
                client.read(ByteBuffer.allocate(1));
                return;
            }
            if (work.behavior().equals("slow") && System.nanoTime() - startedAt < startupDelayMillis * 1_000_000)
                return;
            String status = work.behavior().equals("failing") ? "500 Broken" : "200 OK";
            String answer = "HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n";
            client.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.US_ASCII)));
            work.answers.set(true);
        } catch (IOException e) {
            // The probe closed the connection.
        }
    }

    /// Simulates the program ending without a signal from the agent.
    void end(SessionId id, WorkloadStatus how) {
        of(id).ifPresent(work -> end(work, how));
    }

    private synchronized void end(FakeProcess work, WorkloadStatus how) {
        if (!work.isAlive()) return;
        work.end = Optional.of(how);
        running.decrementAndGet();
        work.listening.ifPresent(server -> {
            try {
                server.close();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    Optional<FakeProcess> of(SessionId id) {
        return processes.values().stream().filter(work -> work.id.equals(id)).findFirst();
    }

    long alive(SessionId id) {
        return processes.values().stream()
                .filter(work -> work.id.equals(id) && work.isAlive())
                .count();
    }

    void print(SessionId id, String line) throws IOException {
        Files.writeString(log(id), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static Handle handle(FakeProcess work) {
        return new Handle("fake", 1, Map.of("pid", Long.toString(work.pid)));
    }

    private Optional<FakeProcess> of(Handle handle) {
        return Optional.ofNullable(processes.get(Long.parseLong(handle.fields().get("pid"))));
    }

    @Override
    public Path directory(SessionId id) {
        return root.resolve("sessions").resolve(id.value());
    }

    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        Files.writeString(directory(id).resolve(name), text);
    }

    @Override
    public Path log(SessionId id) {
        return directory(id).resolve("log");
    }

    @Override
    public OptionalLong pid(Handle handle) {
        long first = Long.parseLong(handle.fields().getOrDefault("pid", "0"));
        return OptionalLong.of(first + 1000 * respawns.map(AtomicInteger::get).orElse(0));
    }

    @Override
    public Path sockets(SessionId id) {
        return run.resolve(id.value());
    }

    @Override
    public Location locate(SessionId id, App app, EndpointType type) throws IOException {
        if (!attaches()) return LocalLauncher.super.locate(id, app, type);
        Endpoint server = app.attachment().orElseThrow().server();
        return new Location(directory(id).toString(), server, server);
    }

    @Override
    public Optional<Workspace> savedWorkspace(Handle handle) {
        return Optional.empty();
    }

    @Override
    public Endpoint resolveEndpoint(Endpoint server) {
        return server;
    }

    @Override
    public Optional<String> problem(App app) {
        return Optional.empty();
    }

    @Override
    public <T> Optional<T> capability(Class<T> type) {
        if (type == MemoryControl.class && swap.isPresent()) return swap.map(type::cast);
        return type == AttachedServer.class && !attaches() ? Optional.empty() : LocalLauncher.super.capability(type);
    }

    private boolean attaches() {
        return respawns.isPresent();
    }

    @Override
    public WorkloadStatus status(Handle handle) {
        return of(handle)
                .map(work -> work.end.orElseGet(WorkloadStatus.Alive::new))
                .orElseGet(WorkloadStatus.Vanished::new);
    }

    @Override
    public List<Found> scan() {
        return processes.values().stream()
                .filter(FakeProcess::isAlive)
                .map(work -> new Found(work.id, handle(work)))
                .toList();
    }

    @Override
    public void signal(Handle handle, Signal signal) {
        FakeProcess work = of(handle).orElseThrow();
        synchronized (work.signals) {
            work.signals.add(signal);
        }
        if (signal == Signal.STOP) return;
        if (List.of("stubborn", "saving").contains(work.behavior()) && signal != Signal.KILL) return;
        if (respawns.isPresent() && respawns.get().getAndUpdate(left -> Math.max(0, left - 1)) > 0) return;
        end(work, new WorkloadStatus.Exited(128 + (signal == Signal.KILL ? 9 : signal == Signal.TERM ? 15 : 2)));
    }

    @Override
    public MemoryCounters memoryCounters(Handle handle) {
        memoryReadings.incrementAndGet();
        return memoryCounters;
    }

    @Override
    public Usage usage(Handle handle) {
        FakeProcess work = of(handle).orElseThrow();
        return new Usage(work.cpuNanos.get(), 50L << 20, 1, work.runsTerminalCommand);
    }

    @Override
    public Optional<Activity> activity(Handle handle) {
        FakeProcess work = of(handle).orElseThrow();
        synchronized (work.signals) {
            boolean saving = work.behavior().equals("saving") && !work.signals.isEmpty();
            if (saving) checksWhileSaving.incrementAndGet();
            return Optional.of(new Activity(false, saving, Optional.empty(), Optional.empty()));
        }
    }

    @Override
    public Listener listener(Handle handle, Endpoint.Tcp endpoint) {
        boolean own =
                of(handle).filter(work -> !work.behavior().equals("squatted")).isPresent();
        return own ? Listener.WORKLOAD : Listener.STRANGER;
    }

    @Override
    public void clean(SessionId id, Handle handle) throws IOException {
        of(handle).ifPresent(work -> end(work, new WorkloadStatus.Exited(137)));
        cleaned.add(id);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        if (forgetFailures.getAndDecrement() > 0) throw new IOException("something holds on to " + id);
        Files.deleteIfExists(log(id));
        Files.deleteIfExists(directory(id));
    }

    @Override
    public void close() {
        for (FakeProcess work : processes.values()) end(work, new WorkloadStatus.Exited(137));
    }
}
