package org.carrel.tools.startupcache;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.file.AtomicFile;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.restart.ControlSocket;
import org.carrel.gateway.restart.HandoverMessage;
import org.carrel.server.FeatureSet;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.Server;
import org.carrel.server.host.Privileges;

/// The training run for the base layer of the startup cache. It starts a single node from a minimal settings file.
///
/// Every node keeps all classes of this layer in memory, at about 7 KB each. This run must therefore use nothing that
/// an idle node can do without (ADR 79).
final class BaseTraining {
    private static final String SETTINGS = """
            listen: 127.0.0.1:0
            sign-in: {file: users}
            state-directory: state
            apps-directory: apps
            node: {name: training, docker: {socket: "%s"}}
            apps: {example: {kind: web, memory: 64M, command: [/bin/true, "{socket}"]}}
            """;
    /// An account with a well-formed bcrypt hash that belongs to no password.
    private static final String USERS = "training:$2y$10$" + ".".repeat(53) + ":\n";

    private BaseTraining() {}

    static void run(FeatureSet features, Path directory) throws IOException, InterruptedException {

        Privileges.prepare();
        Gateway.preload();
        Files.createDirectory(directory.resolve("apps"));
        AtomicFile.replace(directory.resolve("users"), USERS.getBytes(StandardCharsets.UTF_8), "rw-------");
        Path file =
                Files.writeString(directory.resolve("carrel.yaml"), SETTINGS.formatted(directory.resolve("none.sock")));
        Configuration configuration = new Configuration(
                        Optional.of(file),
                        Map.of(),
                        Map.of(),
                        features.schema(),
                        new DefaultPaths(file, directory, directory.resolve("r")),
                        MachineSize.detect(),
                        Optional.empty())
                .withStartupFile();
        startAndStop(features, configuration);
        startAndStop(features, configuration); // A restart also reads the stored state.
        HandoverMessage.Me identity = new HandoverMessage.Me(0, 0, "", List.of(), "", Map.of());
        ControlSocket.open(directory.resolve("control"), identity, _ -> List.of(), _ -> {})
                .close();
    }

    private static void startAndStop(FeatureSet features, Configuration configuration)
            throws IOException, InterruptedException {
        Configuration.Loaded loaded = configuration.load();
        if (!(loaded instanceof Configuration.Loaded.Usable(var settings, var _)))
            throw new IOException(loaded.report().pretty());
        try (PrivilegedStartup oneUid = PrivilegedStartup.ofOneUid(settings);
                Server server = new Server(
                        features,
                        settings,
                        configuration,
                        features.kinds(false),
                        oneUid,
                        Optional.empty(),
                        List.of())) {
            server.accept();
            fetchPages(server);
        }
    }

    static void fetchPages(Server server) throws IOException {
        TrainingClient client = new TrainingClient(server.port(), "none");
        for (String page : List.of("/", "/sign-in", "/health/ready", ApiProtocol.APPS)) client.fetchPage(page);
    }
}
