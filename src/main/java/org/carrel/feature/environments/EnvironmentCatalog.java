package org.carrel.feature.environments;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.ForwardingAppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.publishing.api.BuiltPackages;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.session.kind.SessionPackages;

/// Adds the directories of each app's environments to the app's variables. Warm sessions and fork parents are replaced
/// when these variables change.
final class EnvironmentCatalog extends ForwardingAppCatalog {
    private final ReplicatedMap<EnvironmentRecord> records;
    private final PackageBuilder builder;

    EnvironmentCatalog(AppCatalog delegate, ReplicatedMap<EnvironmentRecord> records, PackageBuilder builder) {
        super(delegate);
        this.records = records;
        this.builder = builder;
    }
    /// Returns why the app cannot have an environment, or empty if it can.
    static Optional<String> unsupportedReason(App app) {
        if (app.launching().published().isPresent())
            return Optional.of("it is a published app; publish the file together with the app");
        if (app.runsOnEngine())
            return Optional.of("it runs on Kubernetes or Slurm; install the packages in its image or module");
        if (app.runsInContainer()) return Optional.of("it runs in a container; install the packages in its image");
        return app.attachment()
                .map(_ -> "a separate RStudio Server starts its sessions; install the packages in R's site library");
    }

    @Override
    public List<Entry> entries() {
        return records.all().isEmpty()
                ? delegate.entries()
                : delegate.entries().stream().map(this::withVariables).toList();
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return delegate.find(id).map(this::withVariables);
    }
    /// Only this method reports a problem with the packages, because other nodes may be able to run the app.
    @Override
    public Optional<Entry> find(SessionKey key) {
        return delegate.find(key)
                .map(this::withVariables)
                .map(entry -> new Entry(
                        entry.app(),
                        entry.problem().or(() -> problem(entry.app()).map(Message::plain))));
    }

    private Optional<String> problem(App app) {
        return Stream.of(Language.values())
                .flatMap(language -> packages(app, language).flatMap(builder::problem).stream())
                .findFirst();
    }

    private Entry withVariables(Entry entry) {
        Map<String, String> variables = new HashMap<>();
        for (Language language : Language.values())
            packages(entry.app(), language)
                    .ifPresent(it -> variables.put(
                            variable(language), builder.directory(it).toString()));
        return variables.isEmpty() ? entry : new Entry(entry.app().with(variables), entry.problem());
    }

    private Optional<BuiltPackages> packages(App app, Language language) {
        return records.get(EnvironmentRecord.key(app.id(), language))
                .filter(_ -> unsupportedReason(app).isEmpty())
                .flatMap(it -> it.active().value())
                .flatMap(EnvironmentRecord.Build::packages);
    }

    private static String variable(Language language) {
        return switch (language) {
            case R -> SessionPackages.R_ENVIRONMENT;
            case PYTHON -> SessionPackages.PYTHON_ENVIRONMENT;
        };
    }

    @Override
    public boolean awaitEnvironment(App app, Duration wait) throws IOException, InterruptedException {
        for (String directory : SessionPackages.environments(app))
            if (!builder.awaitDirectory(Path.of(directory), app.id(), wait)) return false;
        return true;
    }

    @Override
    public boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        return delegate.awaitFiles(published, wait);
    }

    @Override
    public Optional<SessionVersion> versionOf(Session session) {
        return delegate.versionOf(session);
    }

    @Override
    public Optional<String> apiPathOf(Session session) {
        return delegate.apiPathOf(session);
    }

    @Override
    public Optional<Owner> storageOf(SessionKey key) {
        return delegate.storageOf(key);
    }

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        return delegate.logReaders(session);
    }
}
