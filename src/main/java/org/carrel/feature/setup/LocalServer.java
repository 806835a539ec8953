package org.carrel.feature.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.RevisionStatus;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.config.Settings;
import org.carrel.server.FeatureSet;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.host.SystemService;

/// Controls the Carrel service of this machine. Other features are reached through their commands, so that setup
/// reports exactly what those commands report.
/// @param previous the addresses on which Carrel listened before the setup, or none if the old settings are invalid
record LocalServer(
        Settings settings, List<Settings.Listen> previous, FeatureSet features, CommandEnvironment environment) {
    static SystemService requireService() throws IOException {
        if (!Privileges.isRoot()) throw new IOException("only root can set up a server; run: sudo carrel setup");
        return SystemService.ofThisMachine()
                .orElseThrow(() ->
                        new IOException("Carrel is not installed as a service; first run: carrel service install"));
    }

    /// Fails if another program uses a port that the new settings add, because Carrel could then not start.
    void requireFreePorts() throws IOException {
        for (Settings.Listen listen : settings.http().listen()) {
            if (previous.isEmpty() || usedPortOf(listen)) continue;
            try {
                new ServerSocket(listen.port(), 1, listen.address()).close();
            } catch (BindException taken) {
                throw new IOException(
                        "could not listen on " + listen + " (" + taken.getMessage()
                                + "). Stop the program that uses the port, or use --https proxy. Nothing was changed.",
                        taken);
            }
        }
    }

    private boolean usedPortOf(Settings.Listen listen) {
        return previous.stream().anyMatch(old -> old.port() == listen.port());
    }

    ApiClient client() {
        return ApiClient.anonymous(new ServerAddress.Local(StateDirectory.localSocket(settings)));
    }

    /// Returns whether the server has a host name or a user. A newly installed package has neither.
    boolean isSetUp() {
        try {
            return !settings.http().hosts().isEmpty()
                    || !client().list(ApiProtocol.USERS, JsonNode.class).isEmpty();
        } catch (IOException notRunning) {
            return false;
        }
    }

    /// Starts or reloads the service, and waits until it responds. Sessions keep running.
    void reload() throws IOException, InterruptedException {
        SystemService service = requireService();
        service.enable();
        // A reload cannot bind another address on a port that the old process still holds.
        if (settings.http().listen().stream().anyMatch(listen -> usedPortOf(listen) && !previous.contains(listen)))
            service.stop();
        service.startOrReload(StateDirectory.localSocket(settings));
    }

    void apply() throws IOException, InterruptedException {
        run("could not apply the settings", "apply", "--yes");
        // After an earlier setup, Carrel has started with the previous revision.
        if (!client().get(RevisionStatus.PATH, RevisionStatus.class).restart().isEmpty()) reload();
    }

    /// Without a revision, each node of a cluster reads its own files, and those must not be replaced.
    void applyIfShared() throws IOException, InterruptedException {
        if (!client().get(RevisionStatus.PATH, RevisionStatus.class).state().equals(RevisionStatus.NONE)) apply();
    }

    /// Orders again at once if the last order failed, because the administrator may have fixed the cause.
    void awaitCertificate() throws IOException {
        JsonNode status = client().get(ApiProtocol.ROOT + "/certificate", JsonNode.class);
        boolean hasFailed = status.path("state").asText().equals("failed");
        run(
                "could not get a certificate; check the DNS records and ports listed above",
                "certificate",
                hasFailed ? "--renew" : "--wait");
    }

    private void run(String failure, String... arguments) throws IOException {
        // Root's own variables and saved token could refer to another server.
        CommandEnvironment local = new CommandEnvironment(
                environment.out(),
                environment.err(),
                Map.of(),
                Path.of("/nonexistent"),
                false,
                environment.clock(),
                () -> List.of(StateDirectory.localSocket(settings)),
                _ -> Optional.empty(),
                _ -> Optional.empty());
        if (CarrelCommand.execute(local, features.commands(), arguments) != 0) throw new IOException(failure);
    }
}
