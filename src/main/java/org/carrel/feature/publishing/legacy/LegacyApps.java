package org.carrel.feature.publishing.legacy;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.legacy.LegacyState;
import org.carrel.peer.legacy.RetiredFiles;
import org.carrel.peer.rpc.NodeCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// COMPAT(c597d6f5): Imports and exchanges published apps in the format of earlier Carrel versions. Those versions
/// store one file per app. Their nodes fetch changes by long polling, and their gateways also push each change.
public final class LegacyApps implements LegacyState {
    public static final String CHANGES = "/v1/published/changes";
    public static final String LEARN = "/v1/published/learn";
    public static final NodeCall<LegacyApp, Received> LEARN_CALL =
            NodeCall.legacy(LEARN, NodeCall.GATEWAYS, NodeCall.ANY, LegacyApp.class, Received.class);

    public static final NodeCall<AskChanges, Changes> CHANGES_CALL =
            NodeCall.legacy(CHANGES, NodeCall.ANY, NodeCall.GATEWAYS, AskChanges.class, Changes.class);

    private static final Path DIRECTORY = Path.of("publishing", "apps");
    private static final int MAX_APPS_PER_RESPONSE = 20;
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Logger log = LoggerFactory.getLogger(LegacyApps.class);

    private final ReplicatedStore store;
    private final ReplicatedMap<AppRecord> apps;
    private final Accounts accounts;
    private final AccountNames names;

    public record AskChanges(String run, long position, long waitMillis) {}

    public record Changes(String nodeId, String run, long position, List<LegacyApp> apps) {}

    public record Received() {}

    public LegacyApps(ReplicatedStore store, ReplicatedMap<AppRecord> apps, Accounts accounts) {
        this.store = store;
        this.apps = apps;
        this.accounts = accounts;
        this.names = new ListedAccounts(accounts);
    }

    @Override
    public List<Path> files() {
        return List.of(DIRECTORY);
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        Path directory = stateDirectory.resolve(DIRECTORY);
        if (Files.notExists(directory)) return;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.json")) {
            for (Path file : files) importFile(file);
        }
    }

    /// Imports one app from its file. As in earlier Carrel versions, a damaged file does not prevent the node from
    /// starting.
    private void importFile(Path file) {
        try {
            LegacyApp old = Json.readResponse(Files.readAllBytes(file), LegacyApp.class);
            // Only the authors are known to have had an account. Other names may have been granted access in advance.
            accounts.noteUsed(List.of(old.publisher()));
            accounts.noteUsed(old.history().uploaders());
            receive(old);
        } catch (IOException | RuntimeException damaged) {
            // The parser's message is left out because it may quote a secret.
            log.warn(
                    "skipped a published app because its stored record could not be read file={} cause={}",
                    file,
                    damaged.getClass().getSimpleName());
        }
    }

    /// Registers a listener that erases an app's archived legacy file when the app is deleted. That file contains
    /// the app's secrets.
    public void eraseRetiredFilesOfDeletedApps(Path stateDirectory) {
        apps.subscribe((guid, app) -> {
            if (!app.deleted()) return;
            try {
                RetiredFiles.erase(stateDirectory, DIRECTORY, guid + ".json");
            } catch (IOException failed) {
                log.warn("could not erase a deleted app's secrets from store/format-2 guid={}", guid, failed);
            }
        });
    }

    void receive(LegacyApp old) {
        apps.merge(Map.of(old.guid(), new AppImport(old, names).mergeInto(apps.get(old.guid()))));
    }

    LegacyApp export(AppRecord app) {
        return LegacyApp.of(app.view(names), app.changes());
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(new ChangesCall(), new LearnCall());
    }

    final class ChangesCall implements LegacyCall<AskChanges, Changes> {
        @Override
        public String path() {
            return CHANGES;
        }

        @Override
        public Changes handle(Caller caller, AskChanges request) throws InterruptedException {
            Duration wait = Duration.ofMillis(Math.clamp(request.waitMillis(), 0, MAX_WAIT.toMillis()));
            Batch<ReplicatedStore.Key> batch = store.changedKeys(
                    List.of(apps), new Cursor(request.run(), request.position()), MAX_APPS_PER_RESPONSE, wait);
            List<LegacyApp> changed = batch.changes().stream()
                    .flatMap(each -> apps.get(each.key()).stream())
                    .map(LegacyApps.this::export)
                    .toList();
            return new Changes(
                    caller.me().value(), batch.next().run(), batch.next().position(), changed);
        }

        @Override
        public Optional<Poll<AskChanges, Changes>> poll() {
            return Optional.of(new Poll<>() {
                private Cursor cursor = Cursor.START;

                @Override
                public AskChanges nextRequest() {
                    return new AskChanges(cursor.run(), cursor.position(), MAX_WAIT.toMillis());
                }

                @Override
                public boolean receive(Changes answer) {
                    answer.apps().forEach(LegacyApps.this::receive);
                    cursor = new Cursor(answer.run(), answer.position());
                    return false;
                }
            });
        }
    }

    private final class LearnCall implements LegacyCall<LegacyApp, Received> {
        @Override
        public String path() {
            return LEARN;
        }

        @Override
        public Received handle(Caller caller, LegacyApp request) {
            receive(request);
            return new Received();
        }

        @Override
        public Optional<Poll<LegacyApp, Received>> poll() {
            return Optional.empty();
        }
    }
}
