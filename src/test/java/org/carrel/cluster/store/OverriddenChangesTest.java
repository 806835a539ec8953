package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Administered;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

/// Tests the alert for a change that loses to a concurrent revocation or deletion.
class OverriddenChangesTest {
    private static final RecordType<RegisteredUser> USERS =
            RecordType.of("accounts", RegisteredUser.class, RegisteredUser::merged, 1);
    private static final RegisteredUser ADA =
            RegisteredUser.of(new AccountId("ada~0"), 0, Instant.EPOCH, Optional.empty());

    private final TestClock clock = new TestClock();
    private final Gateway left;
    private final Gateway right;

    OverriddenChangesTest() throws IOException {
        left = new Gateway();
        right = new Gateway();
        left.change((it, by) -> it.withPassword("first", clock.instant(), by));
        heal();
    }

    private final class Gateway {
        final ReplicatedStore store = Stores.inMemory(clock);
        final Conflicts conflicts = Conflicts.watch(store);
        final ReplicatedMap<RegisteredUser> users = store.map(USERS);

        Gateway() throws IOException {}

        RegisteredUser ada() {
            return users.get("ada~0").orElse(ADA);
        }

        void change(BiFunction<Administered, String, Administered> change) throws IOException {
            users.update("ada~0", _ -> ada().with(change.apply(ada().administered(), users.writer())));
        }

        void setGroups(String... groups) throws IOException {
            change((it, by) -> it.withGroups(Set.of(groups), by));
        }
    }

    private void heal() {
        Stores.exchange(left.store, right.store);
        assertThat(left.ada()).isEqualTo(right.ada());
        assertThat(left.conflicts.activeAlerts()).isEqualTo(right.conflicts.activeAlerts());
    }

    @Test
    void a_grant_that_loses_to_a_revocation_is_reported_until_it_is_repeated() throws Exception {
        left.setGroups("staff");
        left.setGroups();
        right.setGroups("staff");
        heal();
        assertThat(left.ada().groups()).isEmpty();
        assertThat(left.conflicts.activeAlerts()).singleElement().asString().contains("`group staff` of ada");

        right.setGroups("staff");
        heal();
        assertThat(left.conflicts.activeAlerts()).isEmpty();
    }

    @Test
    void a_grant_that_the_revoker_had_seen_is_not_reported() throws Exception {
        right.setGroups("staff");
        heal();
        left.setGroups();
        right.setGroups("staff", "stats");
        heal();
        assertThat(left.ada().groups()).containsExactly("stats");
        assertThat(left.conflicts.activeAlerts()).isEmpty();
    }

    @Test
    void only_the_changes_that_the_remover_had_not_seen_are_reported() throws Exception {
        right.setGroups("staff");
        heal();
        left.change((it, _) -> it.remove());
        right.change((it, by) -> it.withPassword("second", clock.instant(), by));
        right.setGroups("staff", "stats");
        heal();
        assertThat(right.ada().isRemoved()).isTrue();
        assertThat(left.conflicts.activeAlerts())
                .hasSize(2)
                .anyMatch(it -> it.toString().contains("`password` of ada"))
                .anyMatch(it -> it.toString().contains("`group stats` of ada"));
    }

    @Test
    void an_outdated_copy_of_a_removed_user_is_not_reported() throws Exception {
        left.change((it, by) -> it.withPassword("second", clock.instant(), by));
        left.change((it, _) -> it.remove());
        Stores.send(right.store, true, left.store, true);
        heal();
        assertThat(left.conflicts.activeAlerts()).isEmpty();
    }
}
