package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.Closer;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.server.NodeContext;
import org.carrel.server.OpenedNode;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks, with the real features, that a lecturer gets neither an account nor a link for a name that has rights.
class NamesWithRightsTest {
    private static final String SETTINGS = """
            state-directory: state
            run-directory: r
            sessions: {accounts: {mapped: system-account}}
            homes: {disk-by-user: {quota-user: 10G}}
            teaching: {users: [lecturer]}
            publishing: {users: [publisher]}
            environments: {users: [builder]}
            folders:
              data: {groups: [lab], uploaders: [uploader]}
            pools:
              desks: {endpoint: "http://127.0.0.1:1", region: eu-west-1, image: ami-0123456789abcdef0, type: t3.large, agent: 8786}
            apps:
              desk: {pool: desks, users: [pool-user]}
              tool:
                kind: web
                command: ["true", "{socket}"]
                users: [app-user]
                managers: [manager]
                choices:
                  size:
                    options:
                      small: {}
                      large: {users: [option-user]}
            """;
    private static final String ARENA_USER = "c3d95cbd-0000-4000-8000-000000000002";

    @Test
    void only_a_name_without_rights_is_available(@TempDir Path directory) throws Exception {
        List<UserId> names = Stream.of(
                        "student",
                        "mapped",
                        "quota-user",
                        "lecturer",
                        "publisher",
                        "builder",
                        "uploader",
                        "pool-user",
                        "app-user",
                        "manager",
                        "option-user",
                        "app-owner",
                        "app-viewer",
                        ARENA_USER)
                .map(name -> UserId.fromExternalName(name).orElseThrow())
                .toList();
        try (Closer closer = new Closer()) {
            NodeContext node = OpenedNode.open(new SettingsFixture(directory).file(SETTINGS), closer);
            publishApp(node);
            var unused = (LocalUnusedAccounts) node.extensions.require(UnusedAccounts.class);
            assertThat(names).filteredOn(unused::isFree).containsExactly(names.getFirst());

            for (UserId name : names) {
                AccountId id = AccountId.derived(name, 0);
                node.users
                        .registry
                        .records()
                        .update(id.value(), _ -> RegisteredUser.of(id, 0, Instant.EPOCH, Optional.empty()));
            }
            assertThat(names)
                    .filteredOn(name -> unused.stampOf(name).isPresent())
                    .containsExactly(names.getFirst());
        }
    }

    private static void publishApp(NodeContext node) throws IOException {
        ListedAccounts accounts = new ListedAccounts(node.users.registry);
        UserId owner = new UserId("app-owner");
        AppRecord app = AppRecord.create(
                        "c3d95cbd-0000-4000-8000-000000000001",
                        1,
                        accounts.idOf(owner),
                        AppNames.of("tides", "Tides", Set.of()),
                        Instant.EPOCH,
                        "n2")
                .withPermissions(
                        new Permissions(Set.of(owner), false, Set.of(new UserId("app-viewer")), Set.of()),
                        accounts,
                        "n2");
        ReplicatedStore other = Stores.inMemory(node.time);
        other.map(PublishedAppStore.TYPE).update(app.guid(), _ -> app);
        Stores.send(other, true, node.store, true);
    }
}
