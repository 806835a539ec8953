package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.DeletedVersions;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.KeptVersions;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.PinWrites;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.support.Await;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which versions of a pin are kept. The pin is written on one node and read on another.
class PinRetentionTest {
    private static final Publishing.Actor ADA = PublishingFixture.asker("ada", "publishers");

    private PublishingFixture lab;
    private String pin;
    private String api;
    private AppVersion first;
    private int writes;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        lab = new PublishingFixture(directory, 2, false);
        pin = publishing().create(ADA, "model", "").guid();
        api = publishing().create(ADA, "scores", "").guid();
        first = write(1);
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void a_version_in_use_outlasts_writes_deployments_restarts_and_the_cleanup() throws Exception {
        read(deploy(api, "code"), first, "/model.rds");
        write(11);
        for (int i = 0; i < 30; i++) publishing().deploy(ADA, pin, OptionalInt.empty(), true);
        lab.restart(2);
        lab.clock.advance(Duration.ofDays(30));
        awaitReadable(12, 11, 1);
        assertThat(lab.node(2).archives.needed()).contains(first.bundle());

        publishing().deploy(ADA, pin, OptionalInt.of(first.id()), true);
        publishing().delete(ADA, api);
        assertThat(seen().history().live()).contains(first);
    }

    @Test
    void only_a_later_read_of_data_by_the_same_version_of_the_item_releases_a_version() throws Exception {
        keep(2);
        AppVersion live = deploy(api, "code");
        read(live, first, "/model.rds");
        AppVersion newest = write(3);
        read(deploy(api, "stop"), newest, "/model.rds");
        read(live, newest, "/data.txt");
        awaitReadable(4, 3, 1);
        read(live, newest, "/model.rds");
        awaitReadable(4, 3);
    }

    @Test
    void an_item_with_a_pasted_key_keeps_the_versions_in_its_code_until_they_or_the_item_are_deleted()
            throws Exception {
        keep(2);
        AppVersion second = write(1);
        publishing().setVariables(ADA, api, Map.of("CONNECT_API_KEY", Optional.of(new SecretValue("pasted"))));
        deploy(api, "read(version = \"%d\"); read(version = '%d')".formatted(first.id(), second.id()));
        write(3);
        awaitReadable(5, 4, 2, 1);
        publishing().deletePinVersion(ADA, pin, second.id());
        awaitReadable(5, 4, 1);
        publishing().delete(ADA, api);
        awaitReadable(5, 4);
    }

    @Test
    void an_item_with_a_pasted_key_keeps_the_version_in_a_variable_until_the_variable_changes() throws Exception {
        keep(2);
        setVariable("CONNECT_API_KEY", "pasted");
        setVariable("MODEL", "_rev" + first.id());
        deploy(api, "code");
        AppVersion fourth = write(3);
        awaitReadable(4, 3, 1);
        setVariable("MODEL", Integer.toString(fourth.id()));
        write(3);
        awaitReadable(7, 6, 4);
    }

    @Test
    void an_item_keeps_the_versions_that_were_last_read_with_its_pasted_key() throws Exception {
        keep(2);
        setVariable("ANY_NAME", "pasted");
        deploy(api, "code");
        AppVersion second = write(1);
        readWithKey("pasted", first);
        readWithKey("pasted", second);
        readWithKey("another", write(1));
        write(3);
        awaitReadable(6, 5, 2, 1);
        publishing().delete(ADA, api);
        awaitReadable(6, 5);
    }

    @Test
    void owners_choose_the_number_of_versions_and_expired_versions_never_return() throws Exception {
        write(9);
        keep(12);
        write(2);
        assertThat(readable()).hasSize(12);
        VersionHistory history = seen().history();
        MergeLaws.check(
                KeptVersions.NONE,
                KeptVersions::merged,
                (known, _, random) -> known.keeping(
                                random.nextInt(2, 6),
                                new VersionHistory(
                                        List.of(history.versions().get(random.nextInt(12))), history.deployments()))
                        .without(DeletedVersions.of(history.versions().get(random.nextInt(12)))));

        keep(2);
        write(1);
        awaitReadable(13, 12);
        keep(5);
        write(1);
        awaitReadable(14, 13, 12);
    }

    @Test
    void a_deleted_version_does_not_return_after_many_other_deletions() throws Exception {
        write(3);
        publishing().deletePinVersion(ADA, pin, first.id());
        for (int i = 0; i < 100; i++) {
            AppVersion draft = publishing().upload(ADA, pin, PublishingFixture.bundle("draft"));
            publishing().deletePinVersion(ADA, pin, draft.id());
        }
        assertThat(readable()).containsExactly(4, 3, 2);
    }

    @Test
    void the_later_of_concurrent_deployments_is_live_and_the_conflict_is_reported() throws Exception {
        AppVersion second = write(1);
        AppVersion third = write(1);
        lab.node(2).isPartitioned = true;
        for (AppVersion version : List.of(second, third, second))
            publishing().deploy(ADA, pin, OptionalInt.of(version.id()), true);
        lab.clock.advance(Duration.ofMinutes(1));
        lab.node(2).publishing.deploy(ADA, pin, OptionalInt.of(first.id()), true);
        lab.node(2).isPartitioned = false;

        assertThat(seen().history().live()).contains(first);
        assertThat(lab.node(2).conflicts.activeAlerts())
                .singleElement()
                .asString()
                .contains("`live version` of model");
    }

    @Test
    void an_option_that_loses_to_the_deletion_of_its_item_is_reported() throws Exception {
        lab.replicate();
        lab.node(2).isPartitioned = true;
        keep(4);
        lab.node(2).publishing.delete(ADA, pin);
        lab.node(2).isPartitioned = false;
        lab.replicate();
        lab.replicate();

        assertThat(lab.node(2).conflicts.activeAlerts())
                .singleElement()
                .asString()
                .contains("` of model");
    }

    @Test
    void an_option_that_the_deleting_gateway_had_seen_is_not_reported() throws Exception {
        keep(4);
        lab.replicate();
        lab.node(2).isPartitioned = true;
        lab.node(2).publishing.delete(ADA, pin);
        lab.node(2).isPartitioned = false;
        lab.replicate();
        lab.replicate();

        assertThat(lab.node(2).conflicts.activeAlerts()).isEmpty();
    }

    @Test
    void a_deployment_that_loses_to_a_deletion_is_reported() throws Exception {
        write(1);
        lab.node(2).isPartitioned = true;
        publishing().delete(ADA, pin);
        lab.node(2).publishing.deploy(ADA, pin, OptionalInt.of(first.id()), true);
        lab.node(2).isPartitioned = false;
        lab.replicate();

        assertThat(lab.node(2).conflicts.activeAlerts())
                .singleElement()
                .asString()
                .contains("`deployment` of model");
    }

    @Test
    void the_writes_of_the_gateway_that_wrote_less_stay_until_later_writes_displace_them() throws Exception {
        keep(4);
        lab.replicate();
        lab.node(2).isPartitioned = true;
        for (int i = 0; i < 12; i++) deploy(pin, "hourly " + i);
        lab.clock.advance(Duration.ofMinutes(1));
        List<Integer> corrections = new ArrayList<>();
        for (int i = 0; i < 3; i++)
            corrections.add(
                    deploy(lab.node(2).publishing, pin, "corrected " + i).id());
        // The gateways may still be doing this in the background.
        lab.node(1).pinRetention.update(pin, new NodeName("n1"));
        lab.node(2).pinRetention.update(pin, new NodeName("n2"));
        lab.node(2).isPartitioned = false;

        assertThat(seen().history().live().map(AppVersion::id)).contains(corrections.getLast());
        write(1);
        assertThat(readableIds()).containsAll(corrections);
        write(3);
        Await.until("the corrections expire", () -> readableIds().stream().noneMatch(corrections::contains));
    }

    @Test
    void concurrent_snapshots_merge_in_any_order() throws Exception {
        write(3);
        VersionHistory history = seen().history();
        MergeLaws.check(
                PinWrites.NONE,
                PinWrites::merged,
                (known, by, random) -> known.keeping(random.nextInt(1, 4), history, by, Instant.EPOCH));
    }

    private List<Integer> readableIds() {
        PublishedApp app = seen();
        return app.history()
                .built()
                .filter(app::audienceMayRead)
                .map(AppVersion::id)
                .toList();
    }

    private void keep(int count) throws Exception {
        lab.node(1).options.set(pin, Option.KEPT_VERSIONS, OptionalInt.of(count));
    }

    private void read(AppVersion reader, AppVersion version, String path) {
        lab.node(2).pins.recordRead(Principal.ofItem(api, reader.id()), seen(), version, path);
    }

    private void readWithKey(String key, AppVersion version) {
        lab.node(2).pins.recordReadWithKey(new SecretValue(key), seen(), version, "/model.rds");
        lab.replicate();
    }

    private void setVariable(String name, String value) throws Exception {
        publishing().setVariables(ADA, api, Map.of(name, Optional.of(new SecretValue(value))));
    }

    private PublishedApp seen() {
        lab.replicate();
        lab.node(2).pinRetention.tidy();
        return lab.node(2).appStore.find(pin).orElseThrow();
    }

    /// Versions expire just after the deployment has ended.
    private void awaitReadable(Integer... numbers) throws Exception {
        Await.until(
                readable() + " becomes " + List.of(numbers), () -> readable().equals(List.of(numbers)));
    }

    private List<Integer> readable() {
        PublishedApp app = seen();
        return app.history()
                .built()
                .filter(app::audienceMayRead)
                .map(AppVersion::number)
                .toList();
    }

    private AppVersion write(int times) throws Exception {
        for (int i = 0; i < times; i++) deploy(pin, "model " + ++writes);
        return seen().history().live().orElseThrow();
    }

    private AppVersion deploy(String guid, String code) throws Exception {
        return deploy(publishing(), guid, code);
    }

    private AppVersion deploy(Publishing gateway, String guid, String code) throws Exception {
        lab.runtime = guid.equals(pin) ? Map.of("mode", "static", Release.PIN, "true") : Map.of();
        AppVersion version = gateway.upload(ADA, guid, PublishingFixture.bundle(code));
        Deployment deployment = gateway.deploy(ADA, guid, OptionalInt.of(version.id()), true);
        while (deployment.runs())
            deployment = gateway.await(ADA.who(), deployment.id(), 1000, Duration.ofSeconds(1))
                    .deployment();

        return version;
    }

    private Publishing publishing() {
        return lab.node(1).publishing;
    }
}
