package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.publishing.metadata.ReportEmail;
import org.carrel.feature.publishing.metadata.ReportMetadata;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunHistory;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.service.PublishPeers;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.Renderer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the outputs and logs of the recorded runs on this node, and points each version's sessions at its newest
/// output. While an output cannot be downloaded, the node serves the one before it.
public final class OutputFiles implements ContentUser {
    private static final Logger log = LoggerFactory.getLogger(OutputFiles.class);

    private final Parts parts;
    /// The archives of each app's runs, by GUID.
    private final Map<String, Set<Digest>> needed = new ConcurrentHashMap<>();
    private final Set<Digest> dropped = ConcurrentHashMap.newKeySet();
    /// The GUIDs of the apps whose files are incomplete.
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    public record Parts(
            PublishedAppStore apps,
            RunStore runs,
            SharedContent archives,
            ReleaseFiles files,
            Renderer renderer,
            PublishPeers others) {}

    public OutputFiles(Parts parts) {
        this.parts = parts;
    }

    /// Call this method once the other nodes can be reached.
    public void start() {
        Runnable refresh = parts.archives().add("run-outputs", RetryPace.SLOWING, this);
        parts.runs().records().subscribe((guid, history) -> {
            changed(guid, history);
            refresh.run();
        });
        // The runs can arrive before the app's record.
        parts.apps().subscribe(refresh);
    }

    @Override
    public List<Digest> needed() {
        return archivesOf(needed.keySet());
    }

    @Override
    public List<Digest> wanted() {
        return parts.others().hasLocalEngine() ? List.of() : archivesOf(pending);
    }

    private List<Digest> archivesOf(Set<String> guids) {
        return guids.stream()
                .filter(guid -> parts.apps()
                        .findIncludingDeleted(guid)
                        .filter(PublishedApp::deleted)
                        .isEmpty())
                .flatMap(guid -> needed.getOrDefault(guid, Set.of()).stream())
                .toList();
    }

    /// Returns the outputs of the app's kept versions, newest first, without blocking.
    public List<Output> of(PublishedApp app) {
        return parts.runs().of(app.guid()).runs().stream()
                .flatMap(run -> outputOf(app, run).stream())
                .toList();
    }

    private static Optional<Output> outputOf(PublishedApp app, Run run) {
        return app.history()
                .version(run.version())
                .filter(version -> version.release().isPresent())
                .flatMap(version -> run.output()
                        .map(files ->
                                new Output(run.id(), run.result().orElseThrow().at(), version, files)));
    }

    /// Returns the archive that viewers of a built version should see, without blocking.
    public Digest newest(PublishedApp app, AppVersion version) {
        return latestOutput(app, version).orElse(version.release().orElseThrow().files());
    }

    /// Like `newest`, but skips the outputs that have not reached this node.
    public Digest newestAvailable(PublishedApp app, AppVersion version) throws InterruptedException {
        Optional<Digest> wanted = latestOutput(app, version);
        // A node with an engine downloads files only when they are requested.
        if (wanted.isPresent() && parts.others().hasLocalEngine())
            parts.archives().fetchIfDue(wanted.get(), RetryPace.SLOWING);
        return newestStored(app, version).orElse(version.release().orElseThrow().files());
    }

    private Optional<Digest> latestOutput(PublishedApp app, AppVersion version) {
        return parts.runs().of(app.guid()).latestOutput(version.id()).flatMap(Run::output);
    }

    /// Returns the directory with the output's files, which are downloaded first if necessary.
    Path directory(Output output) throws PublishRefusal, IOException, InterruptedException {
        try {
            parts.archives().fetch(output.files());
        } catch (IOException _) {
            throw new PublishRefusal(503, "no reachable server has this output; try again later");
        }
        Path directory = parts.files().tree(output.files());
        removeHiddenCode(output.version(), directory);
        return directory;
    }

    /// Call this method before anybody reads the unpacked files of a build or a run.
    public void removeHiddenCode(AppVersion version, Path directory) throws IOException, InterruptedException {
        if (!version.requirements().rendersNotebook()) return;
        try {
            parts.renderer().removeHiddenCode(version, directory, parts.files());
        } catch (PublishRefusal damaged) {
            throw new IOException(damaged.reason(), damaged);
        }
    }

    /// Returns the name of the start page in an output's directory.
    public String startPage(Path directory) throws IOException {
        try {
            return parts.renderer().startPage(directory);
        } catch (PublishRefusal damaged) {
            throw new IOException(damaged.reason(), damaged);
        }
    }

    private Optional<Digest> newestStored(PublishedApp app, AppVersion version) {
        return of(app).stream()
                .filter(it -> it.version().id() == version.id())
                .map(Output::files)
                .filter(parts.archives()::has)
                .findFirst();
    }

    ReportEmail emailOf(Output output) throws PublishRefusal, IOException, InterruptedException {
        Path directory = directory(output);
        return ReportMetadata.read(directory, parts.renderer().startPage(directory))
                .email();
    }

    private void changed(String guid, RunHistory history) {
        Set<Digest> archives = history.runs().stream()
                .flatMap(run -> run.result().stream())
                .flatMap(it -> Stream.concat(it.output().stream(), it.log().stream()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Set<Digest> before = Objects.requireNonNullElse(needed.put(guid, archives), Set.of());
        before.stream().filter(it -> !archives.contains(it)).forEach(dropped::add);
        // This makes `ObsoleteAppSessions` check the sessions.
        if (!before.equals(archives)) parts.apps().signalChange();
        pending.add(guid);
    }

    @Override
    public boolean install() throws IOException {
        // Without this, a frequent schedule would fill the disk while its outputs wait for the cleanup's minimum age.
        for (Digest archive : dropped) {
            dropped.remove(archive);
            parts.files().expire(archive);
        }
        boolean isInstalled = true;
        for (String guid : List.copyOf(pending)) {
            Optional<PublishedApp> app = parts.apps().findIncludingDeleted(guid);
            if (app.isPresent()) isInstalled &= install(app.get());
        }
        return isInstalled;
    }

    private boolean install(PublishedApp app) {
        pending.remove(app.guid());
        if (app.deleted() || parts.others().hasLocalEngine()) return true;
        if (!isComplete(app)) pending.add(app.guid());
        try {
            link(app);
            return true;
        } catch (IOException failed) {
            log.warn("could not unpack an output app={} cause=\"{}\"", app.app(), failed.getMessage());
            pending.add(app.guid());
            return false;
        }
    }

    private boolean isComplete(PublishedApp app) {
        return needed.getOrDefault(app.guid(), Set.of()).stream().allMatch(parts.archives()::has)
                && parts.runs().of(app.guid()).runs().stream()
                        .limit(1)
                        .allMatch(run ->
                                run.output().isEmpty() || outputOf(app, run).isPresent());
    }

    private void link(PublishedApp app) throws IOException {
        // A deleted output must disappear even if its replacement cannot be unpacked.
        Set<Digest> kept = needed.getOrDefault(app.guid(), Set.of());
        for (AppVersion version : app.history().built().toList())
            parts.files().unlinkOutputUnless(app.guid(), version, kept);
        for (AppVersion version : app.history().built().toList()) {
            Optional<Digest> output = newestStored(app, version);
            if (output.isPresent()) parts.files().linkOutput(app.guid(), version, output.get());
        }
    }
}
