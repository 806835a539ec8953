package org.carrel.feature.publishing.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.json.Json;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.model.Deployment.Outcome;
import org.carrel.feature.publishing.model.Deployment.State;
import org.carrel.support.AuthNode;
import org.carrel.support.MergeLaws;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedAppTest {
    private static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    private static final UserId BEN = new UserId("ben");
    private static final Digest DIGEST = new Digest("a".repeat(64));
    private static final Release RELEASE = new Release(DIGEST, DIGEST, Map.of("r", "4.2"));
    private static final AccountNames ACCOUNTS = new ListedAccounts(Accounts.BY_NAME);
    private static final AppRecord NEW = AppRecord.create(
            "c3d95cbd-0000-4000-8000-000000000001",
            123456789,
            ACCOUNTS.idOf(BEN),
            AppNames.of("tides", "Tides", Set.of()),
            NOW,
            "a");

    @Test
    void a_record_survives_being_stored() throws Exception {
        AppRecord app = deployed(
                        NEW.withVariables(variable("DB", "x"), NOW, "a").withVariables(variable("OLD", "y"), NOW, "a"),
                        1,
                        State.SUCCEEDED,
                        true)
                .withVariables(Map.of("OLD", Optional.empty()), NOW, "a");
        assertThat(Json.readResponse(Json.bytes(app), AppRecord.class)).isEqualTo(app);
        assertThat(Json.readResponse(Json.bytes(app.view(ACCOUNTS)), PublishedApp.class))
                .isEqualTo(app.view(ACCOUNTS));
    }

    @Test
    void merging_obeys_the_laws() {
        MergeLaws.check(NEW, AppRecord::merged, (app, by, random) -> switch (random.nextInt(8)) {
            case 0 -> app.withVariables(variable("V", "x" + random.nextInt(3)), NOW, by);
            case 1 -> app.withVariables(Map.of("V", Optional.empty()), NOW, by);
            case 2 ->
                app.withNames(
                        new AppNames(
                                "n" + random.nextInt(2), "T" + random.nextInt(3), new AppId("a" + random.nextInt(2))),
                        NOW,
                        by);
            case 3 ->
                app.withPermissions(
                        new Permissions(
                                Set.of(new UserId("o" + random.nextInt(2))),
                                random.nextBoolean(),
                                Set.of(new UserId("v" + random.nextInt(2))),
                                Set.of("g" + random.nextInt(2))),
                        ACCOUNTS,
                        by);
            case 4 -> app.withTrusted(random.nextBoolean(), by);
            case 5 -> deployed(app, random.nextInt(1_000_000), State.values()[random.nextInt(4)], random.nextBoolean());
            case 6 -> app.with(app.history().renumbered());
            default -> random.nextInt(10) == 0 ? app.delete() : app;
        });
    }

    @Test
    void a_revocation_wins_over_any_number_of_concurrent_changes() {
        UserId cleo = new UserId("cleo");
        Permissions open = new Permissions(Set.of(BEN, cleo), true, Set.of(new UserId("ada")), Set.of("lab"));
        AppRecord shared = NEW.withPermissions(open, ACCOUNTS, "a")
                .withTrusted(true, "a")
                .withVariables(variable("DB", "x"), NOW, "a");
        AppRecord closed = shared.withPermissions(Permissions.ownerOnly(BEN), ACCOUNTS, "a")
                .withTrusted(false, "a")
                .withVariables(Map.of("DB", Optional.empty()), NOW, "a");
        AppRecord busy = shared;
        for (int i = 0; i < 3; i++)
            busy = busy.withPermissions(Permissions.ownerOnly(BEN), ACCOUNTS, "z")
                    .withPermissions(open, ACCOUNTS, "z")
                    .withTrusted(false, "z")
                    .withTrusted(true, "z")
                    .withVariables(variable("DB", "x" + i), NOW.plusSeconds(3600), "z");

        PublishedApp merged = busy.merged(closed).view(ACCOUNTS);
        assertThat(merged.permissions()).isEqualTo(Permissions.ownerOnly(BEN));
        assertThat(merged.trusted()).isFalse();
        assertThat(merged.variables().values()).isEmpty();
    }

    @Test
    void a_removed_user_cannot_be_added_even_after_a_hand_over(@TempDir Path directory) throws Exception {
        UserId ada = new UserId("ada");
        AuthNode node = new AuthNode(directory, new TestClock());
        for (UserId name : List.of(ada, BEN)) node.users.add(name, Optional.of(AuthNode.hash("x")), Set.of());
        AccountNames accounts = new ListedAccounts(node.registry);
        Permissions asViewer = new Permissions(Set.of(BEN), false, Set.of(ada), Set.of());
        Permissions asOwner = new Permissions(Set.of(BEN, ada), false, Set.of(), Set.of());
        Runnable assertRefused = () -> assertThat(List.of(asViewer, asOwner))
                .allSatisfy(wanted -> assertThatThrownBy(() -> NEW.withPermissions(wanted, accounts, "a"))
                        .hasMessageContaining("the user ada was removed"));

        node.users.remove(ada);
        assertRefused.run();
        assertThat(node.users.handOver(ada, BEN)).isEmpty();
        assertRefused.run();

        node.users.add(ada, Optional.of(AuthNode.hash("y")), Set.of());
        assertThat(NEW.withPermissions(asViewer, accounts, "a").view(accounts).permissions())
                .isEqualTo(asViewer);
    }

    @Test
    void a_clock_that_is_ahead_does_not_decide_which_version_is_live() {
        AppRecord ahead = deployed(NEW, 1, State.SUCCEEDED, true, NOW.plusSeconds(86_400));
        AppRecord twice = deployed(deployed(NEW, 2, State.SUCCEEDED, true), 3, State.SUCCEEDED, true);
        assertThat(ahead.merged(twice).history().live().map(AppVersion::id)).contains(3);
    }

    @Test
    void diverged_replicas_converge_with_unique_version_numbers() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<AppRecord> copies = new ArrayList<>(List.of(NEW, NEW, NEW));
            for (int step = 1; step <= 20; step++) {
                int at = random.nextInt(3);
                AppRecord app = copies.get(at);
                copies.set(
                        at,
                        switch (random.nextInt(5)) {
                            case 0 -> app.withVariables(variable("V" + random.nextInt(2), "x" + step), NOW, "n" + at);
                            case 1 -> app.withVariables(Map.of("V0", Optional.empty()), NOW, "n" + at);
                            case 2 ->
                                app.withNames(new AppNames("tides", "T" + step, new AppId("tides")), NOW, "n" + at);
                            case 3 -> deployed(app, step, State.values()[random.nextInt(4)], random.nextBoolean());
                            default -> app.merged(copies.get(random.nextInt(3)));
                        });
            }
            for (int round = 0; round < 30 && Set.copyOf(copies).size() > 1; round++)
                for (int at = 0; at < 3; at++) copies.set(at, copies.get(at).merged(copies.get(random.nextInt(3))));
            assertThat(Set.copyOf(copies)).as("seed %d", seed).hasSize(1);
            assertThat(copies.getFirst().view(ACCOUNTS).history().versions())
                    .extracting(AppVersion::number)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void concurrent_changes_to_different_fields_are_both_kept() {
        AppRecord merged = NEW.withVariables(variable("A", "1"), NOW, "a")
                .withNames(new AppNames("ebb", "Tides", new AppId("tides")), NOW, "a")
                .merged(NEW.withVariables(variable("B", "2"), NOW, "b")
                        .withTrusted(true, "b")
                        .withNames(new AppNames("tides", "Ebb", new AppId("tides")), NOW, "b"));
        assertThat(merged.variables().values()).containsOnlyKeys("A", "B");
        assertThat(merged.trusted().inForce()).isTrue();
        assertThat(merged.labels().names()).isEqualTo(new AppNames("ebb", "Ebb", new AppId("tides")));
    }

    @Test
    void the_later_title_and_description_win_over_any_number_of_earlier_changes() {
        AppRecord busy = NEW;
        for (int i = 1; i <= 5; i++)
            busy = busy.withNames(new AppNames("tides", "T" + i, new AppId("tides")), NOW.plusSeconds(i), "z")
                    .withDescription("D" + i, NOW.plusSeconds(i), "z");
        Instant later = NOW.plusSeconds(60);
        AppRecord last = NEW.withNames(new AppNames("tides", "Last", new AppId("tides")), later, "a")
                .withDescription("Last", later, "a");
        assertThat(busy.merged(last).labels()).isEqualTo(last.labels());
    }

    @Test
    void previews_and_failures_never_evict_the_live_or_previous_version() {
        AppRecord app = deployed(deployed(NEW, 1, State.SUCCEEDED, true), 2, State.SUCCEEDED, true);
        for (int i = 3; i < 100; i++) app = deployed(app, i, i % 2 == 0 ? State.FAILED : State.SUCCEEDED, i % 2 == 0);

        assertThat(app.history().live().map(AppVersion::number)).contains(2);
        assertThat(app.history().previousLive().map(AppVersion::number)).contains(1);
        assertThat(app.history().versions()).hasSizeLessThanOrEqualTo(2 + 2 * VersionHistory.VERSIONS_KEPT);
        assertThat(app.history().built()).hasSize(2 + VersionHistory.VERSIONS_KEPT);
        assertThat(app.history().deployments()).hasSize(2 + VersionHistory.DEPLOYMENTS_KEPT);
    }

    @Test
    void an_uploader_remains_an_author_after_their_version_is_pruned() {
        UserId cleo = new UserId("cleo");
        AppRecord app = NEW.withPermissions(
                        new Permissions(Set.of(BEN, cleo), false, Set.of(), Set.of()), ACCOUNTS, "a")
                .withUploaders(Set.of(ACCOUNTS.idOf(cleo)))
                .with(VersionHistory.NONE.with(new AppVersion(
                        99, 1, cleo, NOW, DIGEST, 7, new Requirements("shiny", "", ""), Optional.empty())));
        for (int i = 1; i < 20; i++) app = deployed(app, i, State.FAILED, true);

        assertThat(app.history().version(99)).isEmpty();
        assertThat(app.view(ACCOUNTS).mayShareOriginFor(cleo)).isTrue();
    }

    @Test
    void rejects_reserved_invalid_and_oversized_variables() {
        assertThatThrownBy(() -> NEW.withVariables(variable("CARREL_SOCKET", "x"), NOW, "a"))
                .hasMessageContaining("set by Carrel");
        assertThatThrownBy(() -> NEW.withVariables(variable("A;B", "x"), NOW, "a"))
                .hasMessageContaining("letters, digits");
        assertThatThrownBy(() -> NEW.withVariables(variable("A", "x".repeat(40_000)), NOW, "a"))
                .hasMessageContaining("32 KiB");
    }

    private static Map<String, Optional<SecretValue>> variable(String name, String value) {
        return Map.of(name, Optional.of(new SecretValue(value)));
    }

    private static AppRecord deployed(AppRecord app, int id, State state, boolean activates) {
        return deployed(app, id, state, activates, NOW);
    }

    private static AppRecord deployed(AppRecord app, int id, State state, boolean activates, Instant now) {
        VersionHistory history = app.history();
        AppVersion version = new AppVersion(
                id,
                history.nextNumber(),
                BEN,
                NOW,
                DIGEST,
                7,
                new Requirements("shiny", "4.2.2", ""),
                Optional.empty());
        Deployment deployment = new Deployment(
                "d" + id,
                history.nextSequence(),
                id,
                BEN,
                history.nextTime(now),
                activates,
                Optional.of(new NodeName("n1")),
                Outcome.RUNNING);
        return app.with(history.with(version)
                .with(deployment)
                .ended(
                        deployment,
                        new Outcome(state, Message.EMPTY, Optional.empty()),
                        Optional.of(RELEASE).filter(_ -> state == State.SUCCEEDED)));
    }
}
