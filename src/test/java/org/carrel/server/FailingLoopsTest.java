package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.PrivateFields.get;
import static org.carrel.support.PrivateFields.set;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.Closer;
import org.carrel.base.Loop;
import org.carrel.base.LoopFailures;
import org.carrel.base.Trigger;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.kubernetes.FakeApiServer;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.feature.slurm.SlurmEngineFixture;
import org.carrel.main.Features;
import org.carrel.server.health.LoopAlerts;
import org.carrel.support.Await;
import org.carrel.support.FakeBatchEngine;
import org.carrel.support.FreePort;
import org.carrel.support.ManySessions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Throws exceptions into the loops of a running node, and reads the alerts as an administrator (ADR 104). The test
/// finds the loops by reflection, and compares them with the names in the source code.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailingLoopsTest {
    private static final String PASSWORD = "a test password";
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String SETTINGS = """
    listen: 127.0.0.1:0
    run-directory: run
    sign-in: {file: ../users}
    node: {name: %1$s, engine: %1$s, docker: {socket: none.sock}}
    inside: {listen: "127.0.0.1:%2$d"}
    cluster: {key: ../key, address: 127.0.0.1, mdns: off, port: %3$d, door: %4$d, peers: ["127.0.0.1:%5$d"]}
    notify: {webhook: "http://127.0.0.1:%6$d/", webhook-alerts: true}
    """;
    private static final String OPTIONAL_FEATURES = """
    listen: 127.0.0.1:0
    run-directory: run
    sign-in: {file: ../users}
    node: {name: full, engine: kubernetes, docker: {socket: none.sock}}
    inside: {listen: "127.0.0.1:%1$d"}
    kubernetes: {namespace: sessions, inside-image: "carrel:1", kubeconfig: ../kubeconfig}
    hosts: [r.lab.example]
    tls: {acme: {accept-terms: true, directory: "https://127.0.0.1:%2$d/"}}
    mail: {server: "smtp://127.0.0.1:%2$d", from: carrel@lab.example}
    backup: {to: "%3$s", recipient: age1s5xapqc6hgdvpvtat295mlsekuycmqjm8gd0wpsmld6lpdxx0apq87tfsn}
    homes: {disk: 2G}
    """;
    private static final Pattern DECLARATION = Pattern.compile("\\bLoop\\.\\w+\\(\\s*\"([^\"]+)\"");
    /// The loops that these nodes may not have, with the reason.
    private static final String NOT_REACHED = """
    rserver-gate, rserver-gate-watch, session-names, starter-accept, starter-sleep, starter-timeout: need the starter
    control, file-events, first-node, heap-trimmer, install-progress: belong to the process, not to a node
    restart-progress: runs only during a hot restart
    deployment-build, environment-build, home-progress, refresh-disk-use, retire-legacy-files: end with one operation
    inside-control, inside-socket, lease-reports, resume-jobs, schedule: need a running session or a scheduled report
    central-ledger, certificate, session-tokens, users of: need a database, a certificate file or a sign-in provider
    """;

    private final Closer closer = new Closer();
    private TestNode plain;
    private TestNode withEngine;
    private TestNode full;

    /// @param alerts returns the texts of the alerts about tasks
    /// @param extras other owners of this node's loops
    private record TestNode(Server server, Callable<Stream<String>> alerts, int insidePort, List<Object> extras) {
        List<Loop> loops() throws IllegalAccessException {
            return find(List.of(server, extras), "Loop").stream()
                    .map(Loop.class::cast)
                    .toList();
        }

        Set<String> failingLoops() throws Exception {
            return alerts.call().map(text -> text.split("\"")[1]).collect(Collectors.toSet());
        }

        void awaitAlerts(Set<String> loops) throws Exception {
            try {
                Await.until("the alerts", () -> failingLoops().equals(loops));
            } catch (AssertionError timeout) {
                assertThat(failingLoops()).containsExactlyInAnyOrderElementsOf(loops);
            }
        }
    }

    @BeforeAll
    void open(@TempDir Path directory) throws Exception {
        ClusterKey.create(directory.resolve("key"), new ClusterName("test"), Instant.now());
        Files.writeString(
                directory.resolve("users"),
                UsersFileContent.line(new UserId("ben"), PasswordHash.of(PASSWORD), Set.of("admin")));
        int plainPort = FreePort.next();
        int enginePort = FreePort.next();
        plain = openNode(directory, "local", plainPort, enginePort);
        withEngine = openNode(directory, "batch", enginePort, plainPort);
        try (var _ = LoopFailures.openScope()) {
            full = openFullNode(directory);
        }
    }

    /// This node gets no certificate, so its alerts are read without the API.
    private TestNode openFullNode(Path directory) throws Exception {
        closer.add(new FakeApiServer()).writeKubeconfig(directory);
        int insidePort = FreePort.next();
        SettingsFixture file = new SettingsFixture(directory.resolve("full"), Features.ALL)
                .file(OPTIONAL_FEATURES.formatted(
                        insidePort, FreePort.next(), Files.createDirectory(directory.resolve("backups"))));
        Settings settings = PoolSettings.SECTION.addToDemo(file.settings(), true);
        Server server = openServer(Features.ALL, file, settings, Optional.empty());
        // The pod's loop starts only when it is broken, because a real round would find no pod and end the loop.
        Object pods = find(server, "PodWatch").getFirst();
        var track = pods.getClass().getDeclaredMethod("track", SessionId.class);
        track.setAccessible(true);
        track.invoke(pods, ManySessions.live(1, "ben", "full").id());
        Await.until(
                "a pool machine runs",
                Duration.ofMinutes(1),
                () -> !find(server, "PoolMachineAgentServer").isEmpty());
        LoopAlerts alerts = (LoopAlerts) find(server, "LoopAlerts").getFirst();
        return new TestNode(
                server,
                () -> alerts.activeAlerts().stream().map(it -> it.what()),
                insidePort,
                List.of(closer.add(SlurmEngineFixture.open())));
    }

    private Server openServer(FeatureSet features, SettingsFixture file, Settings settings, Optional<ClusterKey> key)
            throws Exception {
        return closer.add(new Server(
                features,
                settings,
                file.configuration(),
                features.kinds(false),
                closer.add(PrivilegedStartup.ofOneUid(settings)),
                key,
                List.of()));
    }

    private TestNode openNode(Path directory, String name, int peerPort, int otherPort) throws Exception {
        FeatureSet features = new FakeBatchEngine().features();
        int insidePort = FreePort.next();
        int webhookPort = closer.add(new ServerSocket(0, 0, LOOPBACK)).getLocalPort();
        SettingsFixture file = new SettingsFixture(directory.resolve(name), features)
                .file(SETTINGS.formatted(name, insidePort, FreePort.next(), peerPort, otherPort, webhookPort));
        Settings settings = file.settings();
        Server server = openServer(
                features,
                file,
                settings,
                Optional.of(ClusterKey.open(settings.cluster().key())));
        server.gateway().accept();
        ServerAddress address = new ServerAddress.Web(false, "localhost", server.port());
        TokenAnswer token = ApiClient.withPassword(address, "ben", PASSWORD.toCharArray())
                .post(ApiProtocol.TOKENS, new TokenRequest(List.of("admin"), null, null), TokenAnswer.class);
        ApiClient admin = ApiClient.withToken(address, token.token());
        Callable<Stream<String>> alerts = () -> admin.list(ApiProtocol.ALERTS, JsonNode.class).stream()
                .filter(alert -> alert.path("about").asText().equals("task"))
                .map(alert -> alert.path("what").asText());
        return new TestNode(server, alerts, insidePort, List.of());
    }

    @AfterAll
    void close() {
        closer.close();
    }

    @Test
    void every_loop_of_a_plain_node_survives_and_raises_an_alert() throws Exception {
        assertThat(breakAndRepairLoops(plain, withEngine))
                .contains("agent mailbox", "audit", "ended-logs-sweeper", "file-eraser", "load-history", "users-file");
    }

    @Test
    void every_loop_of_a_node_with_an_engine_survives_and_raises_an_alert() throws Exception {
        assertThat(breakAndRepairLoops(withEngine, plain)).contains("engine-cleaner", "inside-accept");
    }

    @Test
    void every_loop_of_the_optional_features_survives_and_raises_an_alert() throws Exception {
        assertThat(breakAndRepairLoops(full, plain))
                .contains("slurm-poll", "kubernetes-watch", "kubernetes-pod", "prune-guard", "pools", "pool-events")
                .contains("backup-calendar", "mail", "certificate-orders");
    }

    @Test
    void every_declared_loop_is_reached_or_listed() throws Exception {
        Set<String> declared = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList())
                DECLARATION
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(it -> declared.add(it.group(1).strip()));
        }
        List<String> listed = NOT_REACHED
                .lines()
                .flatMap(line -> Stream.of(line.split(":")[0].split(", ")))
                .toList();
        Set<String> missed = new TreeSet<>(declared);
        for (TestNode node : List.of(plain, withEngine, full))
            for (Loop loop : node.loops())
                missed.remove(((String) get(loop, "name")).replaceFirst("(?<= for| of) .*", ""));
        assertThat(missed).isSubsetOf(listed);
        assertThat(declared).containsAll(listed);
    }

    @Test
    void the_check_of_weekly_hours_survives_and_raises_an_alert() throws Exception {
        Object hours = find(plain.server, "SpentHours").getFirst();
        var includes = hours.getClass().getDeclaredMethod("includes", Session.class, Instant.class);
        includes.setAccessible(true);
        Session session = ManySessions.live(1, "ben", "local");
        Object source = get(hours, "hours");
        set(hours, "hours", null);
        includes.invoke(hours, session, Instant.EPOCH);
        plain.awaitAlerts(Set.of("agent hours"));
        set(hours, "hours", source);
        includes.invoke(hours, session, Instant.now());
        plain.awaitAlerts(Set.of());
    }

    @Test
    void the_timer_of_the_gateway_survives_and_raises_an_alert() throws Exception {
        try (Socket _ = new Socket(LOOPBACK, plain.server.port())) {
            List<Object> workers = find(plain.server, "GatewayWorker");
            Await.until("a timer runs", () -> workers.stream().anyMatch(it -> get(it, "ticks") != null));
            breakAndRepair(workers, "parts", "gateway-timeouts");
        }
    }

    @Test
    void the_timer_of_the_fronts_survives_and_raises_an_alert() throws Exception {
        List<Object> fronts = find(plain.server, "Fronts");
        var start = fronts.getFirst().getClass().getDeclaredMethod("startEventLoops");
        start.setAccessible(true);
        start.invoke(fronts.getFirst());
        breakAndRepair(fronts, "open", "front-timeouts");
    }

    @Test
    void the_membership_service_survives_and_raises_an_alert() throws Exception {
        Object service = find(plain.server, "Membership").getFirst();
        // Loading Pekko is slow on a busy machine.
        Await.until(
                "the service runs",
                Duration.ofMinutes(2),
                () -> !get(service, "currentRun").equals(Optional.empty()));
        // This breaks the current run, and the field of the service breaks the following ones.
        set(find(plain.server, "MembershipRun").getFirst(), "parts", null);
        breakAndRepair(List.of(service), "parts", "membership");
    }

    @Test
    void the_pager_survives_and_raises_an_alert() throws Exception {
        Executor pager = (Executor) find(plain.server, "Pager").getFirst();
        pager.execute(List.of()::getFirst);
        plain.awaitAlerts(Set.of("agent pager"));
        pager.execute(() -> {});
        plain.awaitAlerts(Set.of());
    }

    /// Clears a field that the loop reads. The alerts come from their source, because the gateway may be broken.
    private void breakAndRepair(List<Object> owners, String field, String loop) throws Exception {
        LoopAlerts alerts = (LoopAlerts) find(plain.server, "LoopAlerts").getFirst();
        Object value = get(owners.getFirst(), field);
        try {
            for (Object owner : owners) set(owner, field, null);
            Await.until(
                    "an alert",
                    () -> alerts.activeAlerts().stream()
                            .anyMatch(it -> it.what().contains('"' + loop + '"')));
        } finally {
            for (Object owner : owners) set(owner, field, value);
        }
        plain.awaitAlerts(Set.of());
    }

    private static Set<String> breakAndRepairLoops(TestNode node, TestNode other) throws Exception {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        Set<String> names = new TreeSet<>();
        try {
            for (Loop loop : node.loops())
                if (!loop.isClosed()) {
                    breakLoop(loop, node, isBroken);
                    names.add((String) get(loop, "name"));
                }
            node.awaitAlerts(names);
            assertThat(other.failingLoops()).isEmpty();
        } finally {
            isBroken.set(false);
        }
        node.awaitAlerts(Set.of());
        return names;
    }

    /// Makes the rounds fail, and returns when the loop has run again after a failure.
    private static void breakLoop(Loop loop, TestNode node, AtomicBoolean isBroken) throws Exception {
        AtomicInteger failures = new AtomicInteger();
        Object original = get(loop, "round");
        set(loop, "retry", Trigger.event(() -> Thread.sleep(failures.get() < 2 ? 0 : 200)));
        set(loop, "precondition", Trigger.NOW);
        set(loop, "round", (Loop.Round) () -> {
            failures.incrementAndGet();
            if (isBroken.get()) throw new IllegalStateException("a planted bug");
            set(loop, "round", original);
            return Trigger.NOW;
        });
        loop.start().request();
        Await.until(get(loop, "name") + " runs again after a failure", () -> {
            if (failures.get() == 0) wake(loop, node);
            return failures.get() > 1;
        });
    }

    private static void wake(Loop loop, TestNode node) throws IOException {
        // An interrupt would close the listening socket.
        if (get(loop, "name").equals("inside-accept")) new Socket(LOOPBACK, node.insidePort).close();
        else if (((Optional<?>) get(loop, "thread")).orElse(null) instanceof Thread thread
                && thread.getState() != Thread.State.RUNNABLE) thread.interrupt();
    }

    /// Returns the instances of a class that can be reached through Carrel's objects and through collections.
    private static List<Object> find(Object root, String className) throws IllegalAccessException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> pending = new ArrayList<>(List.of(root));
        while (!pending.isEmpty()) {
            Object next = pending.removeLast();
            // The watch service belongs to the whole JVM, and leads to other nodes.
            if (next == null || next.getClass().getName().contains("DirectoryEvents") || !seen.add(next)) continue;
            if (next.getClass().getName().startsWith("org.carrel.")) {
                for (Field field : next.getClass().getDeclaredFields())
                    if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                        pending.add(field.get(next));
            } else if (next instanceof Optional<?> optional) optional.ifPresent(pending::add);
            else if (next instanceof Future<?> future && future.state() == Future.State.SUCCESS)
                pending.add(future.resultNow());
            else if (next instanceof Collection<?> all) pending.addAll(copy(all));
            else if (next instanceof Map<?, ?> map) pending.addAll(copy(map.values()));
        }
        return seen.stream()
                .filter(it -> it.getClass().getSimpleName().equals(className))
                .toList();
    }

    private static List<Object> copy(Collection<?> live) {
        try {
            return new ArrayList<>(live);
        } catch (ConcurrentModificationException | IndexOutOfBoundsException changed) {
            return copy(live);
        }
    }
}
