package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Visitors;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Option;
import org.carrel.support.Stores;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests opening published apps to visitors.
class PublicAppsTest {
    private static final Publishing.Actor ADA = PublishingFixture.asker("ada", "publishers");
    private static final Publishing.Actor BEN = PublishingFixture.asker("ben", "publishers");
    private static final Optional<Visitors> LIMIT = Optional.of(new Visitors(3));
    private static final AppId APP = new AppId("tides");

    @TempDir
    Path directory;

    private PublishingFixture lab;
    private String guid;

    private void publish(boolean pathMode) throws Exception {
        lab = new PublishingFixture(directory, 2, pathMode);
        restartWith(LIMIT);
        guid = at(1).create(ADA, APP.value(), "").guid();
        at(1).upload(ADA, guid, PublishingFixture.bundle("fine"));
        Deployment deployment = at(1).deploy(ADA, guid, OptionalInt.empty(), true);
        while (deployment.runs())
            deployment = at(1).await(ADA.who(), deployment.id(), 1000, Duration.ofSeconds(1))
                    .deployment();
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void only_an_owner_opens_an_app_and_closing_restores_its_audience() throws Exception {
        publish(false);
        Audience before = audience(2);
        assertThatThrownBy(() -> at(1).setPublic(BEN, guid, true)).hasMessageContaining("not one of its owners");
        at(1).setPublic(ADA, guid, true);
        assertThat(audience(2).visitors()).isEqualTo(LIMIT);
        assertThat(audience(2).includes(BEN.who())).isTrue();
        assertThat(lab.audit.getLast().toString()).contains("visitors");
        at(1).setPublic(ADA, guid, false);
        assertThat(audience(2)).isEqualTo(before);
    }

    @Test
    void closing_wins_over_a_concurrent_opening() throws Exception {
        publish(false);
        lab.node(2).isPartitioned = true;
        at(2).setPublic(ADA, guid, false);
        at(1).setPublic(ADA, guid, true);
        lab.node(2).isPartitioned = false;
        lab.replicate();
        assertThat(audience(1).visitors()).isEmpty();
        at(1).setPublic(ADA, guid, true);
        assertThat(audience(2).visitors()).isEqualTo(LIMIT);
    }

    @Test
    void turning_the_setting_off_closes_apps_until_their_owners_open_them_again() throws Exception {
        publish(false);
        at(1).setPublic(ADA, guid, true);
        restartWith(LIMIT);
        assertThat(audience(1).visitors()).isEqualTo(LIMIT);
        restartWith(Optional.empty());
        assertThat(audience(1).visitors()).isEmpty();
        assertThatThrownBy(() -> at(1).setPublic(ADA, guid, true)).hasMessageContaining("publishing.visitors");
        restartWith(LIMIT);
        assertThat(audience(1).visitors()).isEmpty();
    }

    @Test
    void closing_turns_off_the_permissions_for_visitors() throws Exception {
        publish(false);
        at(1).setPublic(ADA, guid, true);
        lab.node(1).options.set(guid, Option.VISITOR_KEY, true);
        at(1).setPublic(ADA, guid, false);
        assertThat(lab.node(2).options.isOn(guid, Option.VISITOR_KEY)).isFalse();

        at(1).setPublic(ADA, guid, true);
        lab.node(1).options.set(guid, Option.KEYLESS, true);
        restartWith(Optional.empty());
        restartWith(LIMIT);
        assertThat(lab.node(1).options.isOn(guid, Option.KEYLESS)).isFalse();
    }

    @Test
    void a_gateway_that_joins_without_the_setting_does_not_close_apps() throws Exception {
        publish(false);
        at(1).setPublic(ADA, guid, true);
        try (ReplicatedStore joining = Stores.inMemory(lab.clock)) {
            PublishedAppStore apps = new PublishedAppStore(joining.map(PublishedAppStore.TYPE), lab.accounts);
            PublicApps publicApps = new PublicApps(
                    apps,
                    joining.map(PublicApps.TYPE),
                    new ItemOptions(apps, joining.map(ItemOptions.TYPE)),
                    Optional.empty());
            Stores.exchange(joining, lab.node(1).store);
            publicApps.closeUnlessAllowed(lab.audit::add);
            Stores.exchange(joining, lab.node(1).store);
            assertThat(apps.find(guid).orElseThrow().isPublic()).isFalse();
        }
        assertThat(audience(1).visitors()).isEqualTo(LIMIT);
    }

    @Test
    void in_path_mode_only_a_trusted_app_admits_visitors() throws Exception {
        publish(true);
        at(1).setPublic(ADA, guid, true);
        assertThat(audience(2).visitors()).isEmpty();
        at(1).trust(PublishingFixture.asker("root", "admin"), guid, true);
        assertThat(audience(2).visitors()).isEqualTo(LIMIT);
    }

    private void restartWith(Optional<Visitors> setting) throws IOException {
        lab.visitors = setting;
        lab.restart(1);
        lab.restart(2);
    }

    private Publishing at(int node) {
        return lab.node(node).publishing;
    }

    private Audience audience(int node) {
        return lab.node(node).catalog.find(APP).orElseThrow().app().audience();
    }
}
