package org.carrel.feature.quotas.term;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.BooleanNode;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Account;
import org.carrel.auth.registry.UserService;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.cluster.store.Change;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.quotas.QuotasFixture;
import org.carrel.feature.users.UserInvitations;
import org.carrel.launch.storage.FormerCopies;
import org.carrel.support.FakeAgent;
import org.carrel.support.MergeLaws;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.carrel.web.rest.Route;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which users and files are deleted at the end of a term.
class TermServiceTest {
    private static final UserId ADA = new UserId("ada");
    private static final TermSelection STATS = new TermSelection("stats", Set.of());
    private static final Lineage EARLIER = Lineage.parse("home,a:1");
    private static final Lineage ARCHIVED = EARLIER.next("a");

    private final RegisteredUsers registered = new RegisteredUsers(
            () -> List.of(new Account(new UserId("filed"), Set.of("stats"), "x")), InstantSource.system());
    private final UserService users = registered.users.service();
    private final QuotasFixture fixture = new QuotasFixture(registered, FakeAgent.withApps());
    private final TermService terms = fixture.terms;

    @Test
    void the_preview_includes_disabled_members_and_says_why_others_are_kept() throws Exception {
        add("ada", "stats");
        users.disable(ADA);
        add("ben", "stats", "lab");
        add("boss", "stats", "admin");
        add("cleo", "stats", "students");
        add("other", "students");
        assertThat(terms.preview(new TermSelection("stats", Set.of("students", "admin")))
                        .members())
                .map(it -> it.user() + " " + Objects.requireNonNullElse(it.keptBecause(), "is removed"))
                .containsExactly(
                        "ada is removed",
                        "ben is also in lab",
                        "boss is an administrator",
                        "cleo is removed",
                        "filed is defined in the users file");
    }

    @Test
    void removing_a_member_revokes_the_invitation_links_of_that_group_only() throws Exception {
        UserInvitations invitations = registered.users.invitations();
        String stats =
                invitations.createForGroup("stats", 30, Duration.ofDays(1)).code();
        String lab = invitations.createForGroup("lab", 30, Duration.ofDays(1)).code();
        AccountId ada = add("ada", "stats");
        terms.preview(STATS);
        assertThat(invitations.find(stats)).isInstanceOf(UserInvitations.Status.Valid.class);
        terms.remove(STATS, ada, false);
        assertThat(invitations.find(stats)).isInstanceOf(UserInvitations.Status.Invalid.class);
        assertThat(invitations.find(lab)).isInstanceOf(UserInvitations.Status.Valid.class);
    }

    @Test
    void a_user_who_became_an_administrator_after_the_preview_is_not_touched() throws Exception {
        AccountId ada = add("ada", "stats");
        users.setGroups(ADA, Set.of("stats", "admin"));
        assertThatThrownBy(() -> terms.startArchive(STATS, ada)).hasMessage("ada is an administrator");
        assertThatThrownBy(() -> terms.remove(STATS, ada, false)).hasMessage("ada is an administrator");
        assertThat(users.account(ADA)).isPresent();
    }

    @Test
    void a_new_user_with_a_name_from_the_preview_is_not_removed() throws Exception {
        AccountId former = add("ada", "stats");
        users.remove(ADA);
        add("ada", "stats");
        assertThatThrownBy(() -> terms.remove(STATS, former, false)).hasMessageContaining("no longer");
    }

    @Test
    void a_user_who_was_enabled_after_the_archive_is_not_removed() throws Exception {
        AccountId ada = add("ada", "stats");
        terms.startArchive(STATS, ada);
        assertThat(users.account(ADA)).isEmpty();
        users.enable(ADA);
        assertThatThrownBy(() -> terms.remove(STATS, ada, true)).hasMessageContaining("out of date");
    }

    @Test
    void only_the_former_copies_of_a_deleted_storage_are_erased() throws Exception {
        for (String name : List.of("course.deleted", "course.kept"))
            fixture.setAside.add(new StoredCopy(
                    Owner.Role.STORAGE.of(name),
                    StoredCopy.Kind.HELD,
                    "20261001-080000-000",
                    StoredCopy.Content.FILES,
                    HomeLabel.NONE));
        fixture.eraser.eraseFormerCopies(new AccountId("_data.course.deleted~0"));
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).extracting(it -> it.user().value()).containsExactly("_data.course.kept");
    }

    @Test
    void nothing_is_deleted_after_an_empty_archive() throws Exception {
        AccountId ada = add("ada", "stats");
        setAside(HomeLabel.NONE.with(ada));
        terms.startArchive(STATS, ada);
        assertThat(terms.chunk(ada, 0).last()).isTrue();
        terms.remove(STATS, ada, true);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).hasSize(1);
    }

    @Test
    void the_files_of_other_users_with_the_same_name_are_kept() throws Exception {
        StoredCopy earlier = setAside(HomeLabel.NONE.with(add("ada")));
        StoredCopy ambiguous = setAside(HomeLabel.NONE);
        users.remove(ADA);
        AccountId ada = add("ada", "stats");
        setAside(HomeLabel.NONE.with(ada));
        terms.remove(STATS, ada, false);
        StoredCopy later = setAside(HomeLabel.NONE.with(add("ada")));
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).containsExactly(earlier, ambiguous, later);
    }

    @Test
    void an_unlabeled_directory_is_deleted_if_nobody_else_had_the_name() throws Exception {
        setAside(HomeLabel.NONE);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).hasSize(1);
        terms.remove(STATS, add("ada", "stats"), false);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).isEmpty();
    }

    @Test
    void files_that_were_handed_over_are_kept() throws Exception {
        AccountId ada = add("ada", "stats");
        setAside(HomeLabel.NONE.with(ada));
        terms.remove(STATS, ada, false);
        users.handOver(ADA, add("ben").originalName());
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).hasSize(1);
    }

    @Test
    void an_administrator_is_refused_over_the_network() throws Exception {
        RestApiFixture api = new RestApiFixture();
        Principal admin = new Account(ADA, Set.of("admin"), "x").principal();
        for (Route route : new TermResources(terms, _ -> {}).routes())
            for (AuthMethod method : List.of(AuthMethod.COOKIE, AuthMethod.TOKEN, AuthMethod.PASSWORD)) {
                TestRequest request = TestRequest.of(
                                route.method(), route.path().text().replaceAll("\\{\\w+}", "x"))
                        .by(admin, method);
                assertThat(RestApiFixture.body(api.sendWithCsrf(request))
                                .path("detail")
                                .asText())
                        .contains("over the network");
            }
    }

    @Test
    void the_command_is_refused_if_files_may_be_on_an_engine() throws Exception {
        RestApiFixture api = new RestApiFixture();
        TestRequest preview = TestRequest.of("GET", TermResources.TERMS + "/stats")
                .by(new Account(ADA, Set.of("admin"), "x").principal(), AuthMethod.LOCAL);
        assertThat(api.send(preview).status()).isEqualTo(200);
        api.diskQuotas.hasEngineApps = true;
        assertThat(RestApiFixture.body(api.send(preview)).path("detail").asText())
                .contains("Kubernetes or Slurm");
    }

    @Test
    void a_former_home_on_another_node_is_kept_and_reported_until_it_is_handed_over() throws Exception {
        AccountId ada = archiveOn("n2");
        StoredCopy beforeFailover = setAside(fixture.homeLabel);
        StoredCopy beforeEarlierFailover = setAside(fixture.homeLabel.with(EARLIER));
        terms.remove(STATS, ada, true);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).containsExactly(beforeFailover, beforeEarlierFailover);
        assertThat(fixture.eraser.activeAlerts().toString()).contains(".aside.ada.20261001-080000-000", "n1");
        users.handOver(ADA, add("ben").originalName());
        fixture.eraser.eraseAll();
        assertThat(fixture.eraser.activeAlerts()).isEmpty();
    }

    @Test
    void only_the_archived_home_and_its_earlier_versions_are_deleted() throws Exception {
        AccountId ada = archiveOn("n1");
        Instant yesterday = Instant.now().minus(Duration.ofDays(1));
        setAside(fixture.homeLabel.with(ARCHIVED.next("a")));
        setAside(fixture.homeLabel.accountOnly());
        setAsideReplica(EARLIER, yesterday);
        setAsideReplica(ARCHIVED.next("a"), Instant.now());
        StoredCopy newerThanRestoredHome = setAsideReplica(ARCHIVED.next("a"), yesterday);
        StoredCopy diverged = setAsideReplica(EARLIER.next("b"), Instant.now());
        StoredCopy otherHome = setAside(fixture.homeLabel.with(Lineage.parse("other")));
        terms.remove(STATS, ada, true);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).containsExactly(newerThanRestoredHome, diverged, otherHome);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void a_request_from_an_earlier_version_deletes_only_the_last_home_and_its_replicas(String lastNode)
            throws Exception {
        AccountId ada = archiveOn(lastNode);
        StoredCopy home = setAside(fixture.homeLabel);
        StoredCopy replica = setAsideReplica(EARLIER, Instant.EPOCH);
        StoredCopy replaced = setAside(fixture.homeLabel.with(FormerCopies.UNKNOWN));
        setAside(fixture.homeLabel.accountOnly());
        users.remove(ADA);
        fixture.store.receive(List.of(new Change("erased-accounts", ada.value(), BooleanNode.TRUE)), true);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside)
                .isEqualTo(lastNode.equals("n1") ? List.of(replaced) : List.of(home, replica, replaced));
        assertThat(fixture.eraser.activeAlerts()).hasSameSizeAs(fixture.setAside);
    }

    @Test
    void without_an_archive_every_copy_is_deleted() throws Exception {
        AccountId ada = add("ada", "stats");
        setAside(HomeLabel.NONE.with(ada).with(EARLIER));
        terms.remove(STATS, ada, false);
        fixture.eraser.eraseAll();
        assertThat(fixture.setAside).isEmpty();
    }

    @Test
    void a_user_whose_home_moved_or_got_files_back_after_the_archive_is_not_removed() throws Exception {
        AccountId ada = archiveOn("n1");
        locate("n2");
        assertThatThrownBy(() -> terms.remove(STATS, ada, true)).hasMessageContaining("has changed");
        locate("n1");
        fixture.homeEntries =
                List.of(new FileEntry(new HomePath("from n3"), FileEntry.Type.FOLDER, 0, Instant.EPOCH, false));
        assertThatThrownBy(() -> terms.remove(STATS, ada, true)).hasMessageContaining("has changed");
    }

    @Test
    void a_user_whose_archive_was_not_downloaded_is_not_removed() throws Exception {
        AccountId ada = add("ada", "stats");
        terms.startArchive(STATS, ada);
        assertThatThrownBy(() -> terms.remove(STATS, ada, true)).hasMessageContaining("incomplete");
    }

    @Test
    void a_user_whose_archive_lacks_an_unreadable_file_is_not_removed() throws Exception {
        fixture.unreadFiles = List.of("thesis.Rmd");
        AccountId ada = archiveOn("n1");
        assertThatThrownBy(() -> terms.remove(STATS, ada, true)).hasMessageContaining("incomplete");
    }

    @Test
    void a_user_with_the_only_copy_of_collected_assignments_is_kept() throws Exception {
        AccountId ada = add("ada", "stats");
        fixture.collectors.add(ada);
        assertThatThrownBy(() -> terms.remove(STATS, ada, false)).hasMessageContaining("collected assignments");
        fixture.collectors.clear();
        assertThat(terms.remove(STATS, ada, false)).isEqualTo(ADA);
    }

    @Test
    void collected_assignments_also_protect_the_user_to_whom_they_were_handed_over() throws Exception {
        fixture.collectors.add(add("ada"));
        AccountId ben = add("ben", "stats");
        users.remove(ADA);
        users.handOver(ADA, ben.originalName());
        assertThatThrownBy(() -> terms.remove(STATS, ben, false)).hasMessageContaining("collected assignments");
    }

    @Test
    void all_nodes_agree_on_one_archive() {
        MergeLaws.check(
                new ArchivedHome(null, null, Instant.EPOCH),
                ArchivedHome.TYPE.merge(),
                (known, writer, _) ->
                        new ArchivedHome(writer, "home", known.started().plusSeconds(1)));
    }

    private AccountId archiveOn(String node) throws Exception {
        AccountId ada = add("ada", "stats");
        fixture.homeLabel = HomeLabel.NONE.with(ada).with(ARCHIVED);
        locate(node);
        terms.startArchive(STATS, ada);
        assertThat(terms.chunk(ada, 0).last()).isTrue();
        return ada;
    }

    private void locate(String node) {
        fixture.locations =
                HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(new NodeName(node), 1, Optional.empty()));
    }

    private StoredCopy setAsideReplica(Lineage lineage, Instant at) {
        return setAside(fixture.homeLabel.with(lineage).with(new HomeLabel.Transfer(new NodeName("n1"), at, at, "")));
    }

    private AccountId add(String name, String... groups) throws Exception {
        users.add(new UserId(name), Optional.empty(), Set.of(groups));
        return registered.registry.idOf(new UserId(name));
    }

    private StoredCopy setAside(HomeLabel label) {
        StoredCopy copy =
                new StoredCopy(ADA, StoredCopy.Kind.HELD, "20261001-080000-000", StoredCopy.Content.FILES, label);
        fixture.setAside.add(copy);
        return copy;
    }
}
