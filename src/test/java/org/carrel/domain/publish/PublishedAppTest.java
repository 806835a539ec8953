package org.carrel.domain.publish;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.carrel.api.Json;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.publish.Deployment.Outcome;
import org.carrel.domain.publish.Deployment.State;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class PublishedAppTest {
    private static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    private static final UserId BEN = new UserId("ben");
    private static final Digest DIGEST = new Digest("a".repeat(64));
    private static final Release RELEASE = new Release(DIGEST, DIGEST, Map.of("r", "4.2"));
    private static final PublishedApp NEW = PublishedApp.of(
            "c3d95cbd-0000-4000-8000-000000000001", 123456789, BEN, AppNames.of("tides", "Tides", Set.of()), NOW);

    /// as it lies on the disks of those who have published
    private static final String STORED = """
            {"guid":"c3d95cbd-0000-4000-8000-000000000001","id":123456789,"publisher":{"value":"ben"},
             "created":"2026-11-22T10:00:00Z",
             "names":{"at":1795341600000,"value":{"name":"tides","title":"Tides","app":{"value":"tides"}}},
             "permissions":{"at":1795341600000,
               "value":{"owners":[{"value":"ben"}],"everybody":false,"users":[],"groups":[]}},
             "trusted":{"at":1795341600000,"value":false},
             "variables":{"byName":{"DB":{"at":1795341600000,"value":{"value":"x"}}}},
             "history":{
               "versions":[{"id":1,"number":1,"by":{"value":"ben"},"at":"2026-11-22T10:00:00Z","bundle":{"value":"%1$s"},
                 "bytes":7,"requirements":{"mode":"shiny","r":"4.2.2","python":""},
                 "release":{"files":{"value":"%1$s"},"packages":{"value":"%1$s"},"runtime":{"r":"4.2"}}}],
               "deployments":[{"id":"d1","version":1,"by":{"value":"ben"},"at":"2026-11-22T10:00:00Z","activates":true,
                 "builder":{"value":"n1"},"outcome":{"state":"SUCCEEDED","error":"","log":null}}],
               "uploaders":[{"value":"ben"}]},
             "deleted":false}""".formatted(DIGEST);

    @Test
    void what_was_stored_opens_whole() throws Exception {
        PublishedApp app = deployed(NEW.setting(variable("DB", "x"), NOW), 1, State.SUCCEEDED, true);
        assertThat(Json.readAnswer(STORED.getBytes(StandardCharsets.UTF_8), PublishedApp.class))
                .isEqualTo(app);

        PublishedApp removed = app.setting(Map.of("DB", Optional.empty()), NOW);
        assertThat(Json.readAnswer(Json.bytes(removed), PublishedApp.class)).isEqualTo(removed);
    }

    @Test
    void copies_that_were_changed_apart_come_to_agree_with_each_version_under_a_number_of_its_own() {
        for (int seed = 0; seed < 200; seed++) {
            Random lot = new Random(seed);
            List<PublishedApp> copies = new ArrayList<>(List.of(NEW, NEW, NEW));
            for (int step = 1; step <= 20; step++) {
                int at = lot.nextInt(3);
                PublishedApp app = copies.get(at);
                copies.set(
                        at,
                        switch (lot.nextInt(5)) {
                            case 0 -> app.setting(variable("V" + lot.nextInt(2), "x" + step), NOW);
                            case 1 -> app.setting(Map.of("V0", Optional.empty()), NOW);
                            case 2 -> app.named(new AppNames("tides", "T" + step, app.app()), NOW);
                            case 3 -> deployed(app, step, State.values()[lot.nextInt(4)], lot.nextBoolean());
                            default -> app.merged(copies.get(lot.nextInt(3)));
                        });
            }
            for (int round = 0; round < 30 && Set.copyOf(copies).size() > 1; round++)
                for (int at = 0; at < 3; at++) copies.set(at, copies.get(at).merged(copies.get(lot.nextInt(3))));
            assertThat(Set.copyOf(copies)).as("seed %d", seed).hasSize(1);
            assertThat(copies.getFirst().history().versions())
                    .extracting(AppVersion::number)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void changes_of_different_things_at_two_gateways_both_hold() {
        PublishedApp merged = NEW.setting(variable("A", "1"), NOW)
                .merged(NEW.setting(variable("B", "2"), NOW).trusting(true, NOW.minusSeconds(60)));
        assertThat(merged.variables().values()).containsOnlyKeys("A", "B");
        assertThat(merged.trusted().value()).as("by a clock that is behind").isTrue();
    }

    @Test
    void no_number_of_previews_and_failures_pushes_out_the_live_version_or_the_one_before() {
        PublishedApp app = deployed(deployed(NEW, 1, State.SUCCEEDED, true), 2, State.SUCCEEDED, true);
        for (int i = 3; i < 100; i++) app = deployed(app, i, i % 2 == 0 ? State.FAILED : State.SUCCEEDED, i % 2 == 0);

        assertThat(app.history().live().map(AppVersion::number)).contains(2);
        assertThat(app.history().former().map(AppVersion::number)).contains(1);
        assertThat(app.history().versions()).hasSizeLessThanOrEqualTo(2 + 2 * VersionHistory.VERSIONS_KEPT);
        assertThat(app.history().built()).hasSize(2 + VersionHistory.VERSIONS_KEPT);
        assertThat(app.history().deployments()).hasSize(2 + VersionHistory.DEPLOYMENTS_KEPT);
    }

    @Test
    void who_has_uploaded_stays_an_author_when_that_version_is_gone() {
        UserId cleo = new UserId("cleo");
        PublishedApp app = NEW.permitting(new Permissions(Set.of(BEN, cleo), false, Set.of(), Set.of()), NOW)
                .with(VersionHistory.NONE.with(new AppVersion(
                        99, 1, cleo, NOW, DIGEST, 7, new Requirements("shiny", "", ""), Optional.empty())));
        for (int i = 1; i < 20; i++) app = deployed(app, i, State.FAILED, true);

        assertThat(app.history().version(99)).isEmpty();
        assertThat(app.mayShareOriginFor(cleo)).isTrue();
    }

    @Test
    void variables_have_bounds_and_leave_ours_alone() {
        assertThatThrownBy(() -> NEW.setting(variable("CARREL_SOCKET", "x"), NOW))
                .hasMessageContaining("set by Carrel");
        assertThatThrownBy(() -> NEW.setting(variable("A;B", "x"), NOW)).hasMessageContaining("letters, digits");
        assertThatThrownBy(() -> NEW.setting(variable("A", "x".repeat(40_000)), NOW))
                .hasMessageContaining("32 KiB");
    }

    private static Map<String, Optional<SecretValue>> variable(String name, String value) {
        return Map.of(name, Optional.of(new SecretValue(value)));
    }

    private static PublishedApp deployed(PublishedApp app, int id, State state, boolean activates) {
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
                "d" + id, id, BEN, history.nextTime(NOW), activates, Optional.of(new NodeName("n1")), Outcome.RUNNING);
        return app.with(history.with(version)
                .with(deployment)
                .ended(
                        deployment,
                        new Outcome(state, "", Optional.empty()),
                        Optional.of(RELEASE).filter(_ -> state == State.SUCCEEDED)));
    }
}
