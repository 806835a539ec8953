package org.carrel.peer.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.base.file.OwnerOnlyFile;
import org.carrel.base.json.Json;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Imports the user registry from earlier Carrel versions, and exchanges it with older nodes through the call
/// `/v1/users`. The old file (format 2) has one JSON line per change.
public final class LegacyUsers implements LegacyState, LegacyCall<LegacyCursor, LegacyUsers.Response> {
    public static final String PATH = "/v1/users";

    private static final Logger log = LoggerFactory.getLogger(LegacyUsers.class);
    private static final Path FILE = Path.of("auth", "register");
    private static final int MAX_PER_RESPONSE = 500;

    private final ReplicatedStore store;
    private final UserRegistry registry;
    private final ReplicatedMap<RegisteredUser> users;

    @RequiredFields
    public record Response(String nodeId, String run, long position, List<LegacyUser> users) {}

    public LegacyUsers(ReplicatedStore store, UserRegistry registry) {
        this.store = store;
        this.registry = registry;
        this.users = registry.records();
    }

    @Override
    public List<Path> files() {
        return List.of(FILE);
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        Path file = stateDirectory.resolve(FILE);
        if (!Files.isRegularFile(file)) return;
        String text = new String(OwnerOnlyFile.read(file), UTF_8);
        Map<AccountId, LegacyUser> lastLines = new LinkedHashMap<>();
        List<String> lines =
                text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        for (int i = 0; i < lines.size(); i++)
            try {
                LegacyUser user = Json.readResponse(lines.get(i).getBytes(UTF_8), LegacyUser.class);
                lastLines.put(user.id(), user);
            } catch (IOException | IllegalArgumentException _) {
                log.error("skipped a damaged user record file={} line={}", file, i + 1);
            }
        merge(List.copyOf(lastLines.values()), new HashMap<>());
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(this);
    }

    @Override
    public String path() {
        return PATH;
    }

    @Override
    public boolean isNeededToServe() {
        return true;
    }

    /// Sends the changed users to an older node. That node stores one record per user name, so it receives only the
    /// current account for each name.
    @Override
    public Response handle(Caller caller, LegacyCursor request) throws InterruptedException {
        store.acknowledge(caller.node(), List.of(users), request.cursor());
        Batch<ReplicatedStore.Key> batch =
                store.changedKeys(List.of(users), request.cursor(), MAX_PER_RESPONSE, request.timeout());
        List<LegacyUser> changed = batch.changes().stream()
                .flatMap(key -> registry.historyOf(new AccountId(key.key()).originalName()).holder().stream())
                .map(user -> LegacyUser.of(caller.isGateway() ? user : user.withoutSecrets()))
                .toList();
        return new Response(
                caller.me().value(), batch.next().run(), batch.next().position(), changed);
    }

    @Override
    public Optional<Poll<LegacyCursor, Response>> poll() {
        return Optional.of(new Poll<>() {
            private final Map<AccountId, LegacyUser> previous = new HashMap<>();
            private LegacyCursor next = LegacyCursor.START;

            @Override
            public LegacyCursor nextRequest() {
                return next;
            }

            @Override
            public boolean receive(Response response) {
                merge(response.users(), previous);
                next = LegacyCursor.after(
                        response.run(), response.position(), response.users().isEmpty());
                return !response.users().isEmpty();
            }
        });
    }

    /// @param previous the records last received from this sender, which this method updates
    private void merge(List<LegacyUser> received, Map<AccountId, LegacyUser> previous) {
        Map<String, RegisteredUser> changed = new LinkedHashMap<>();
        synchronized (users) {
            for (LegacyUser user : received)
                try {
                    AccountId id = user.id();
                    changed.put(id.value(), user.applyTo(users.get(id.value()), previous.getOrDefault(id, user)));
                    previous.put(id, user);
                } catch (IllegalArgumentException invalid) {
                    log.warn(
                            "ignored an invalid user record written by an earlier version of Carrel cause=\"{}\"",
                            invalid.getMessage());
                }
            users.merge(changed);
            users.merge(replacedAccounts(changed));
        }
    }

    /// Finds the accounts whose names the received users have taken over, and returns them marked as removed. An
    /// older node may never report these removals, because it drops a removed user's record when the name is
    /// reused.
    private Map<String, RegisteredUser> replacedAccounts(Map<String, RegisteredUser> received) {
        Map<String, RegisteredUser> removed = new HashMap<>();
        for (RegisteredUser user : received.values())
            for (RegisteredUser earlier : registry.historyOf(user.user()).accounts())
                if (earlier.generation() < user.generation()
                        && (user.id().derivedGeneration().isPresent()
                                || earlier.id().derivedGeneration().isPresent()))
                    removed.put(
                            earlier.id().value(),
                            earlier.with(earlier.administered().remove()));
        return removed;
    }
}
