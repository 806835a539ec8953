package org.carrel.feature.publishing.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.session.Session;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.ItemRights;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedCatalog;
import org.carrel.feature.publishing.service.RenderEnvironment;

/// Adds Carrel's variables to those that an item's owners have set. The owners' values always win.
/// @param zones returns the time zone of an item's schedule
/// @param server the value of `CONNECT_SERVER`
public record ContentEnvironment(
        PublishedAppStore store,
        PublishedCatalog catalog,
        ItemRights rights,
        IssuedKeys keys,
        Function<String, Optional<String>> zones,
        Future<String> server)
        implements RenderEnvironment {
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(1);
    private static final Path ZONE_FILES = Path.of("/usr/share/zoneinfo");

    /// Returns the private variables of a new session. This method may block for a few seconds.
    public Map<String, SecretValue> of(Session session, Published app) throws IOException, InterruptedException {
        Optional<AppVersion> version = catalog.versionThatRunsCode(session.key(), app);
        if (version.isEmpty()) return app.secrets();
        return addTo(app.secrets(), session.id().value(), app.guid(), version.get(), Optional.empty(), _ -> {});
    }

    @Override
    public BuildContext start(
            String renderId, String guid, AppVersion version, Optional<String> parameters, BuildContext context)
            throws IOException, InterruptedException {
        return context.withSecrets(addTo(context.secrets(), renderId, guid, version, parameters, context.log()::info));
    }

    private Map<String, SecretValue> addTo(
            Map<String, SecretValue> ofOwners,
            String process,
            String guid,
            AppVersion version,
            Optional<String> parameters,
            Consumer<String> log)
            throws IOException, InterruptedException {
        PublishedApp app = store.find(guid).orElse(null);
        if (app == null || !version.release().map(Release::callsCarrel).orElse(true)) return ofOwners;
        Map<String, SecretValue> all = new HashMap<>(ofOwners);
        all.putIfAbsent("RSC_REPORT_NAME", new SecretValue(app.names().displayName()));
        zones.apply(guid).ifPresent(zone -> {
            if (all.putIfAbsent("TZ", new SecretValue(zone)) == null && !Files.exists(ZONE_FILES.resolve(zone)))
                log.accept("Warning: this server lacks the time zone " + zone
                        + ", so times may be in UTC. Ask an administrator to install tzdata or tzdata-legacy.");
        });
        // A mixed pair would send this key to another server, or another server's key to Carrel.
        if (all.containsKey(ContentKey.VARIABLE) || all.containsKey(ContentKey.SERVER_VARIABLE)) return all;
        Optional<String> problem = rights.keyProblem(app)
                .or(() -> rights.versionProblem(app, version))
                .or(() -> rights.variableProblem(app, ofOwners))
                .or(() -> parameters.flatMap(json -> rights.parameterProblem(app, json)));
        if (problem.isPresent()) log.accept("Note: CONNECT_API_KEY is not set, because " + problem.get());
        else {
            all.put(ContentKey.SERVER_VARIABLE, new SecretValue(awaitServer()));
            all.put(ContentKey.VARIABLE, new SecretValue(keys.issue(process, app, version)));
        }
        return all;
    }

    private String awaitServer() throws IOException, InterruptedException {
        try {
            return server.get(STARTUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException starting) {
            throw new IOException("Carrel has not finished starting on this node", starting);
        }
    }

    @Override
    public void resume(String renderId) {
        keys.resume(renderId);
    }

    @Override
    public void end(String renderId) {
        keys.end(renderId);
    }
}
