package org.carrel.server.command;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeInfo;
import org.carrel.base.file.TextFile;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.json.Json;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.JoinToken;
import org.carrel.cluster.trust.JoiningNode;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsEdit;
import org.carrel.peer.transport.JoinClient;
import org.carrel.server.FeatureSet;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.ServiceAccount;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.host.SystemService;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel join`, which adds this machine to a cluster.
@Command(
        name = "join",
        description = {
            "Add this machine to a cluster, using a token from `carrel invite`.",
            "The cluster's private key is not copied to this machine, so the new node cannot invite other nodes."
        },
        footer = {"", "Example:", "  sudo carrel join --start"})
public final class JoinCommand implements Callable<Integer> {
    private static final int ROOT_UID = 0;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TOKEN",
            description = "Token printed by `carrel invite`. To keep the token out of the"
                    + " process list, omit it; the command then prompts for the token.")
    private @Nullable String token;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Settings file (default: the path that `carrel check` shows).")
    private @Nullable Path config;

    @Option(
            names = "--start",
            description =
                    "Also start the service with the cluster's settings and apps, and list the packages that this machine lacks. After a failure, repeat the command without a token.")
    private boolean start;

    @Option(
            names = "--listen",
            split = ",",
            paramLabel = "ADDRESS:PORT",
            description =
                    "With --start, the addresses on which to serve users (default: port 443 if the cluster uses HTTPS, and also port 80 for automatic HTTPS).")
    private List<String> listen = List.of();

    @Option(
            names = "--yes",
            description = "With --start, join without asking even if this machine has its own users, apps or sessions.")
    private boolean yes;

    private final FeatureSet features;
    private final Supplier<Optional<SystemService>> services;

    public JoinCommand(FeatureSet features) {
        this(features, SystemService::ofThisMachine);
    }

    public JoinCommand(FeatureSet features, Supplier<Optional<SystemService>> services) {
        this.features = features;
        this.services = services;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!start && !listen.isEmpty()) throw new IOException("--listen requires --start");
        Configuration configuration = features.configuration(Optional.ofNullable(config));
        return switch (configuration.loadToJoin()) {
            case Loaded.Unusable(var report) -> {
                System.err.print(report.pretty());
                yield 1;
            }
            case Loaded.Usable(var settings, var report) -> {
                if (start) joinAndStart(configuration, settings);
                else printNextStep(join(settings));
                yield 0;
            }
        };
    }

    private void joinAndStart(Configuration configuration, Settings settings) throws IOException, InterruptedException {
        List<Settings.Listen> addresses = parseListen();
        if (!Privileges.isRoot())
            throw new IOException("only root can start the service; run: sudo carrel join --start");
        SystemService service = services.get()
                .orElseThrow(() ->
                        new IOException("Carrel is not installed as a service; first run: carrel service install"));
        if (hasJoined(settings))
            System.out.println("This machine has already joined cluster "
                    + ClusterKey.open(settings.cluster().key()).cluster()
                    + ", so no token is used. To join with a new token, stop Carrel and move "
                    + settings.cluster().key() + " elsewhere.");
        else {
            requireNoKey(settings);
            // Just after the installation, the service may still be creating its state directory.
            boolean isRunning = service.awaitStartup(StateDirectory.localSocket(settings));
            confirm(warnings(configuration, settings, isRunning));
            try {
                takeRoles(join(settings), configuration.path(), settings);
            } finally {
                if (isRunning) ServiceAccount.ofThisMachine().chownRecursively(StateDirectory.NODE.in(settings));
            }
        }
        try {
            new JoinedService(service, configuration.path(), settings, System.out).start(addresses);
        } catch (IOException failed) {
            System.out.println(
                    "This machine has joined, but is not ready. Fix the error below, and run `sudo carrel join --start` again. No new token is needed.");
            throw failed;
        }
    }

    /// Returns whether an earlier run has joined the cluster. The result is false if the command line has a token
    /// for another cluster.
    private boolean hasJoined(Settings settings) throws IOException {
        if (!Files.exists(settings.cluster().key())) return false;
        ClusterKey key = ClusterKey.open(settings.cluster().key());
        return !key.canSign() && (token == null || parseToken().fingerprint().startsWith(key.fingerprint()));
    }

    static List<String> warnings(Configuration configuration, Settings settings, boolean isRunning) throws IOException {
        List<String> warnings = new ArrayList<>();
        if (!SettingsCheck.isRegistryEmpty(settings))
            warnings.add("Its users, including administrators, will become users of the whole cluster.");
        if (!SettingsCheck.apps(settings, configuration).isEmpty())
            warnings.add(
                    "The cluster's shared settings and apps will be used instead of its own. No files are deleted.");
        if (isRunning
                && ApiClient.anonymous(new ServerAddress.Local(StateDirectory.localSocket(settings)))
                        .list(ApiProtocol.NODES, NodeInfo.class)
                        .stream()
                        .anyMatch(node -> node.sessions() > 0))
            warnings.add(
                    "It runs sessions. Their users must sign in again, and lose access to apps that the cluster does not have.");
        return warnings;
    }

    private void confirm(List<String> warnings) throws IOException {
        if (warnings.isEmpty()) return;
        System.out.println("This machine is already in use:");
        warnings.forEach(warning -> System.out.println("  " + warning));
        if (!yes && !CommandEnvironment.ofThisProcess(List::of).confirm("Join anyway? [y/N] "))
            throw new IOException("nothing was changed; to join anyway, add --yes");
    }

    private static void takeRoles(Set<Role> invited, Path file, Settings settings) throws IOException {
        if (invited.containsAll(settings.node().roles())) return;
        List<String> names = invited.stream().map(Role::word).sorted().toList();
        System.out.println("Setting `node.roles: " + names + "` in " + file + ".");
        try {
            SettingsEdit.of(file, Map.of("node.roles", Json.tree(names))).save();
        } catch (IOException failed) {
            throw new IOException(
                    "could not set `node.roles` (" + failed.getMessage()
                            + "). Set it by hand, and run `sudo carrel join --start` again. No new token is needed",
                    failed);
        }
    }

    private List<Settings.Listen> parseListen() throws IOException {
        try {
            return listen.stream().map(Settings.Listen::of).toList();
        } catch (IllegalArgumentException wrong) {
            throw new IOException("--listen " + wrong.getMessage(), wrong);
        }
    }

    /// @return the roles that the token allows
    private Set<Role> join(Settings settings) throws IOException {
        if (!Privileges.isRoot() && settings.node().engine().isEmpty())
            throw new IOException("a cluster node must be started as root. Otherwise, sessions would run under"
                    + " Carrel's own account and could read the node's keys. Run: sudo carrel join");

        Path key = settings.cluster().key();
        requireNoKey(settings);
        JoinToken joinToken = parseToken();
        Path node = StateDirectory.NODE.in(settings);
        chownToRoot(node);
        JoiningNode newcomer = new JoiningNode(joinToken, node, InstantSource.system());
        ClusterName cluster = JoinClient.join(newcomer, key);
        System.out.println("This machine is now node " + newcomer.node() + " of cluster " + cluster
                + ". The node's key is in " + key + ".");
        return newcomer.roles();
    }

    private static void requireNoKey(Settings settings) throws IOException {
        Path key = settings.cluster().key();
        if (Files.exists(key, LinkOption.NOFOLLOW_LINKS))
            throw new IOException("this machine already has a cluster key in " + key
                    + "; to join another cluster, stop Carrel and move that directory elsewhere");
    }

    private static void printNextStep(Set<Role> roles) {
        String rolesOption = roles.equals(Role.ALL)
                ? ""
                : " --roles " + roles.stream().map(Role::word).sorted().collect(Collectors.joining(","));
        System.out.println("Next: run `carrel up" + rolesOption
                + "`. Carrel finds the other nodes through the addresses in the token and through mDNS.");
    }

    private JoinToken parseToken() throws IOException {
        try {
            return JoinToken.of(token != null ? token : promptForToken());
        } catch (IllegalArgumentException wrong) {
            throw new IOException(String.valueOf(wrong.getMessage()));
        }
    }

    private static String promptForToken() throws IOException {
        Console console = System.console();
        if (console != null && console.isTerminal()) {
            char[] typed = console.readPassword("Token: ");
            return typed == null ? "" : new String(typed);
        }
        return TextFile.line(System.in).orElse("");
    }

    /// Makes root the owner of the directory tree, which may belong to Carrel's service account from an earlier
    /// run. When Carrel next starts, it gives the tree back to the service account.
    private static void chownToRoot(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return;
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) all::iterator)
                Files.setAttribute(path, "unix:uid", ROOT_UID, LinkOption.NOFOLLOW_LINKS);
        }
    }
}
