package org.carrel.server.command;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeCheck;
import org.carrel.api.NodeInfo;
import org.carrel.api.RevisionStatus;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.json.Json;
import org.carrel.config.Settings;
import org.carrel.config.Settings.Listen;
import org.carrel.config.SettingsEdit;
import org.carrel.domain.Excerpts;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.host.SystemService;

/// Brings the service of a machine that has joined a cluster into operation. Every step can be repeated, and the
/// service is only ever reloaded, so a failed step leaves the previous process running.
/// @param settings the settings in the machine's own file
record JoinedService(SystemService service, Path file, Settings settings, PrintStream out) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    /// An emulated arm64 node needed two minutes. Repeating the command would not help, because it restarts the node.
    private static final Duration PEER_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration REVISION_TIMEOUT = Duration.ofMinutes(10);
    /// A node that has heard of no revision this long after it found its peers assumes that there is none.
    private static final Duration REPLICATION_TIME = Duration.ofSeconds(10);
    private static final Listen HTTPS = new Listen("0.0.0.0", 443);
    private static final Listen HTTP = new Listen("0.0.0.0", 80);
    private static final String NO_REVISION =
            "The cluster shares no settings or apps, so this machine uses its own. To share them, run `sudo carrel apply` on the first machine, and then repeat this command.";

    /// @param requested the addresses from `--listen`, if any
    void start(List<Listen> requested) throws IOException, InterruptedException {
        out.println("Starting Carrel as a member of the cluster...");
        service.enable();
        service.startOrReload(StateDirectory.localSocket(settings));
        out.println("Looking for the other nodes...");
        boolean isGateway = awaitPeers().roles().contains("gateway");
        out.println("Receiving the settings and apps...");
        boolean needsReload = awaitRevision(REPLICATION_TIME);
        NodeCheck check = client().get(NodeCheck.PATH, NodeCheck.class);
        List<Listen> current = settings.http().listen();
        List<Listen> listen = !isGateway ? current : requested.isEmpty() ? defaultListen(current, check) : requested;
        if (needsReload || !listen.equals(current)) reload(listen);
        if (isGateway) reportPortal(listen, check);
        reportApps(client().get(NodeCheck.PATH, NodeCheck.class));
    }

    /// Keeps addresses that the administrator chose. The ports are constants, because shared settings must not decide
    /// which port root binds.
    static List<Listen> defaultListen(List<Listen> current, NodeCheck check) {
        if (!current.equals(List.of(Listen.of("127.0.0.1:8080")))) return current;
        return switch (check.certificate()) {
            case "acme" -> List.of(HTTPS, HTTP);
            case "files" -> List.of(HTTPS);
            default -> current;
        };
    }

    /// @return this node
    private NodeInfo awaitPeers() throws IOException, InterruptedException {
        long started = System.nanoTime();
        while (!hasPassed(started, PEER_TIMEOUT)) {
            List<NodeInfo> nodes = client().list(ApiProtocol.NODES, NodeInfo.class);
            List<String> peers = nodes.stream()
                    .filter(node -> node.heard() != null)
                    .map(NodeInfo::name)
                    .toList();
            if (!peers.isEmpty()) {
                out.println("Found " + Excerpts.printable(String.join(", ", peers), 200) + ".");
                // Only remote nodes have an address.
                return nodes.stream()
                        .filter(node -> node.address() == null)
                        .findFirst()
                        .orElseThrow();
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new IOException("no other node responded within " + PEER_TIMEOUT.toSeconds()
                + " s. Open the cluster's TCP ports (by default, 7443 and 7444) in both directions, and see: "
                + service.logCommand());
    }

    /// @return whether the received settings need a reload
    boolean awaitRevision(Duration replicationTime) throws IOException, InterruptedException {
        long started = System.nanoTime();
        String lastProblem = "";
        while (true) {
            Optional<RevisionStatus> known = revisionStatus();
            if (known.isPresent()) {
                RevisionStatus status = known.get();
                if (status.state().equals(RevisionStatus.ACTIVE)) {
                    // The revision is absent after `carrel apply --detach`.
                    out.println(
                            status.revision() == null ? NO_REVISION : "Received revision " + status.revision() + ".");
                    return !status.restart().isEmpty();
                }
                if (hasPassed(started, REVISION_TIMEOUT)) throw unusable(status);
                String problem = Objects.requireNonNullElse(status.problem(), lastProblem);
                if (!problem.equals(lastProblem)) out.println("Still trying: " + Excerpts.printable(problem, 2000));
                lastProblem = problem;
            } else if (hasPassed(started, replicationTime)) {
                out.println(NO_REVISION);
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static IOException unusable(RevisionStatus status) {
        return new IOException("could not use the cluster's settings and apps: "
                + Excerpts.printable(Objects.requireNonNullElse(status.problem(), "the transfer timed out"), 2000));
    }

    /// @return empty if this node knows no revision
    /// @throws IOException if this node has refused the revision
    private Optional<RevisionStatus> revisionStatus() throws IOException {
        try {
            RevisionStatus status = client().get(RevisionStatus.PATH, RevisionStatus.class);
            if (status.state().equals(RevisionStatus.REFUSED)) throw unusable(status);
            return status.state().equals(RevisionStatus.NONE) ? Optional.empty() : Optional.of(status);
        } catch (ApiException refusal) {
            if (refusal.status() == 404) return Optional.empty();
            throw refusal;
        }
    }

    private void reload(List<Listen> listen) throws IOException, InterruptedException {
        Optional<Path> previous = Optional.empty();
        if (!listen.equals(settings.http().listen())) {
            out.println("Setting `listen: " + listen + "` in " + file + ".");
            previous = SettingsEdit.of(
                            file,
                            Map.of(
                                    "listen",
                                    Json.tree(listen.stream()
                                            .map(Listen::toString)
                                            .toList())))
                    .save();
        }
        out.println("Reloading Carrel with the cluster's settings...");
        try {
            service.startOrReload(StateDirectory.localSocket(settings));
        } catch (IOException failed) {
            // Otherwise, Carrel would not start after the next boot.
            if (previous.isPresent()) {
                Files.move(previous.get(), file.toRealPath(), StandardCopyOption.REPLACE_EXISTING);
                out.println(
                        "Restored the previous `listen`. If another program uses a port, stop that program or use --listen.");
            }
            throw failed;
        }
        awaitPeers();
        // A process that cannot start with the revision falls back to its own settings, and reports a refusal.
        revisionStatus();
    }

    private void reportPortal(List<Listen> listen, NodeCheck check) {
        out.println("This machine serves " + (check.certificate().equals("none") ? "HTTP" : "HTTPS") + " on "
                + listen.getFirst() + ".");
        if (listen.stream().allMatch(Listen::isLoopback))
            out.println("Other machines cannot reach that address. To change it, repeat this command with --listen.");
        else if (!check.hosts().isEmpty())
            out.println("To send users here, add this machine to the DNS records or load balancer of "
                    + Excerpts.printable(check.hosts().getFirst(), 253) + ".");
    }

    private void reportApps(NodeCheck check) {
        List<String> problems =
                check.apps().stream().flatMap(NodeCheck.AppCheck::lines).toList();
        if (problems.isEmpty()) {
            out.println("This machine is ready.");
            return;
        }
        out.println("This machine is ready, except for these apps:");
        problems.forEach(line -> out.println("  " + line));
        out.println(
                "Until you fix this, their sessions start on other nodes. No restart is needed; to check again, run: sudo carrel check");
    }

    private ApiClient client() {
        return ApiClient.anonymous(new ServerAddress.Local(StateDirectory.localSocket(settings)));
    }

    private static boolean hasPassed(long startedNanos, Duration time) {
        return System.nanoTime() - startedNanos > time.toNanos();
    }
}
