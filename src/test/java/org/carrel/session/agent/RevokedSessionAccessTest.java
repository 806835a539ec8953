package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.SharingAnswer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.session.agent.permissions.RememberedAppFile;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.agent.storage.SessionRecordFormat;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what happens to a running session when its owner or a guest loses access. Ada owns the session, and Ben is her
/// guest.
class RevokedSessionAccessTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final UserId CAROL = new UserId("carol");
    private static final Audience STATS = new Audience(Set.of(), Set.of("stats"));
    private static final String CODE = "c".repeat(64);
    private static final SharingChange NEW_LINK =
            new SharingChange.Offer("d".repeat(64), ShareRole.WORK, Duration.ofHours(1), 1);

    private AgentFixture bench;
    private Agent agent;
    private Session session;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        bench = new AgentFixture(root).app("desk", "answers");
        for (String user : List.of("ada", "ben", "carol")) bench.users.setGroups(user, "stats");
        agent = bench.open();
        startSharedSession();
    }

    private void restartAsPublishedApp() throws InterruptedException {
        agent.stop(session.id(), new End.Stopped("ada"));
        AgentFixture.await(agent, session.id(), "ended");
        publishFor(ADA, BEN);
        startSharedSession();
    }

    private void startSharedSession() throws InterruptedException {
        session = bench.startAndAwaitReady(agent, "ada", "desk");
        agent.share(session.id(), ADA, new SharingChange.Offer(CODE, ShareRole.WORK, Duration.ofHours(1), 5));
        agent.share(session.id(), BEN, new SharingChange.Join(CODE));
    }

    @AfterEach
    void close() throws IOException {
        agent.close();
        bench.close();
    }

    @Test
    void an_owner_who_is_taken_off_the_audience_is_disconnected_together_with_the_guests() throws Exception {
        restartAsPublishedApp();
        Lease adas = open(ADA);
        Lease bens = open(BEN);
        long version = agent.current().version();
        publishFor(BEN, CAROL);
        assertClosedToAll();
        Await.until("the open connections are revoked", () -> !adas.stillAllowed() && !bens.stillAllowed());
        Await.until("gateways are made to check", () -> agent.current().version() > version);
        assertThat(currentSession().state()).isInstanceOf(SessionState.Ready.class);
        assertThat(agent.share(session.id(), ADA, new SharingChange.EndAll())).isInstanceOf(SharingAnswer.Done.class);
        publishFor(ADA);
        open(ADA);
    }

    @Test
    void losing_the_group_of_a_configured_app_disconnects_the_owner_and_guests() throws Exception {
        setAudience(new Audience(Set.of(), Set.of("stats")), Launching.ORDINARY);
        Lease adas = open(ADA);
        Lease bens = open(BEN);
        bench.users.setGroups("ada", "other");
        assertThat(List.of(adas, bens)).noneMatch(Lease::stillAllowed);
        assertClosedToAll();
    }

    @Test
    void the_session_of_a_disabled_user_keeps_running_but_admits_no_guests() throws Exception {
        Lease bens = open(BEN);
        long version = agent.current().version();
        bench.users.disable("ada");
        assertThat(bens.stillAllowed()).isFalse();
        assertClosedToAll();
        Await.until("the node has noticed", () -> agent.current().version() > version);
        bench.users.setGroups("ada");
        open(ADA);
    }

    @Test
    void a_link_to_a_published_app_admits_only_its_audience() throws Exception {
        restartAsPublishedApp();
        Lease adas = open(ADA);
        Lease bens = open(BEN);
        bench.users.setGroups("carol", "admin");
        publishFor(ADA);
        assertThat(admit(BEN)).isInstanceOf(Verdict.Absent.class);
        Await.until("the guest is disconnected", () -> !bens.stillAllowed());
        assertThat(adas.stillAllowed()).isTrue();
        assertThat(agent.share(session.id(), CAROL, new SharingChange.Join(CODE)))
                .isEqualTo(new SharingAnswer.Refused(SharingAnswer.NOT_IN_AUDIENCE));
    }

    @Test
    void an_admitted_administrator_outside_the_audience_has_access_until_demoted() throws Exception {
        restartAsPublishedApp();
        bench.users.setGroups("carol", "admin");
        publishFor(ADA);
        agent.share(session.id(), CAROL, new SharingChange.Ask(ShareRole.WORK, false));
        agent.share(session.id(), ADA, new SharingChange.Answer(CAROL, true));
        Lease carols = open(CAROL);
        bench.users.setGroups("carol");
        assertThat(carols.stillAllowed()).isFalse();
    }

    @Test
    void in_a_configured_app_the_owner_may_invite_users_outside_the_audience() {
        setAudience(new Audience(Set.of(ADA), Set.of()), Launching.ORDINARY);
        open(BEN);
    }

    @Test
    void a_token_without_the_use_scope_is_refused_by_the_node_too() {
        Principal metrics = new Principal(ADA, Set.of(), Set.of(Scope.METRICS, Scope.ADMIN));
        assertThat(agent.admit(new AccessRequest(session.id(), metrics, AccessRequest.Traffic.HTTP)))
                .isInstanceOf(Verdict.Absent.class);
    }

    @Test
    void the_session_of_a_removed_account_ends_and_rejects_a_new_account_of_that_name() throws Exception {
        bench.users.replace("ada");
        assertEndedForFormerAccount();
    }

    @Test
    void the_session_of_an_account_that_was_renamed_after_a_partition_ends() throws Exception {
        bench.users.rename("ada", "ada-2");
        assertEndedForFormerAccount();
    }

    @Test
    void the_session_of_an_account_that_was_removed_while_the_node_was_down_ends() throws Exception {
        agent.close();
        bench.users.replace("ada");
        agent = bench.open();
        assertEndedForFormerAccount();
    }

    @Test
    void a_session_that_an_administrator_handed_over_stays_open() throws Exception {
        agent.close();
        bench.users.replace("ada");
        bench.users.handOver("ada");
        agent = bench.open();
        open(ADA);
    }

    @Test
    void a_session_records_its_published_app() throws Exception {
        publishFor(ADA, BEN);
        assertThat(bench.startGranted(agent, "ben", "desk").publishedApp()).contains("guid");
        assertThat(currentSession().publishedApp())
                .as("started before the address was a published app's")
                .isEmpty();
    }

    @Test
    void a_new_account_with_a_guests_name_does_not_inherit_the_share() throws Exception {
        agent.close();
        bench.users.replace("ben");
        agent = bench.open();
        assertThat(admit(BEN)).isInstanceOf(Verdict.Absent.class);
        Await.until(
                "the guest is removed",
                () -> currentSession().sharing().participants().isEmpty());
        open(ADA);
    }

    @Test
    void a_session_of_an_earlier_version_is_bound_to_its_accounts_once() throws Exception {
        agent.close();
        Path directory = bench.state.resolve("journal/" + session.id());
        removeAccounts(directory);
        agent = bench.open();
        assertThat(currentSession().account()).contains(AccountId.derived(ADA, 0));
        assertThat(currentSession().sharing().participants().getFirst().link()).contains(CODE.substring(0, 12));
        agent.close();
        bench.users.replace("ada");
        bench.users.replace("ben");
        agent = bench.open();
        assertThat(Files.readString(directory.resolve("sharing"))).contains("ben~0");
        assertEndedForFormerAccount();
    }

    @Test
    void the_last_audience_of_a_removed_app_still_applies_also_after_a_restart() throws Exception {
        setAudience(STATS, Launching.ORDINARY);
        Lease adas = open(ADA);
        bench.apps.clear();
        bench.users.setGroups("ada", "other");
        assertThat(adas.stillAllowed()).isFalse();
        assertClosedToAll();
        restartAgent();
        assertClosedToAll();
        bench.users.setGroups("ada", "stats");
        open(ADA);
        open(BEN);
    }

    @Test
    void a_changed_audience_is_saved_without_a_request_or_a_shutdown() throws Exception {
        setAudience(new Audience(Set.of(CAROL), Set.of()), Launching.ORDINARY);
        Await.until(
                "the saved audience includes nobody in the session",
                () -> RememberedAppFile.read(journal())
                        .filter(it -> it.audience().equals(Audience.NOBODY))
                        .isPresent());
    }

    @Test
    void removing_an_app_does_not_turn_sharing_on() throws Exception {
        setAudience(STATS.with(new SharingRules(false, false)), Launching.ORDINARY);
        agent.close();
        bench.apps.clear();
        agent = bench.open();
        open(ADA);
        assertThat(agent.share(session.id(), ADA, NEW_LINK)).isInstanceOf(SharingAnswer.Refused.class);
    }

    @Test
    void a_deleted_published_app_does_not_readmit_an_excluded_guest() throws Exception {
        restartAsPublishedApp();
        publishFor(ADA);
        agent.close();
        bench.apps.clear();
        agent = bench.open();
        open(ADA);
        assertThat(admit(BEN)).isInstanceOf(Verdict.Absent.class);
    }

    @Test
    void publishing_at_the_address_of_a_removed_app_gives_no_access_to_its_sessions() throws Exception {
        setAudience(new Audience(Set.of(CAROL), Set.of()), Launching.ORDINARY);
        assertClosedToAll();
        publishFor(ADA, BEN);
        assertClosedToAll();
    }

    @Test
    void a_session_follows_the_audience_of_a_published_app_that_has_moved() throws Exception {
        restartAsPublishedApp();
        Lease adas = open(ADA);
        Launching published = bench.apps.remove(session.app()).app().launching();
        bench.app("moved", "answers");
        setAudience(new AppId("moved"), new Audience(Set.of(CAROL), Set.of()), published);
        Await.until("the owner is disconnected", () -> !adas.stillAllowed());
    }

    @Test
    void a_session_of_an_earlier_version_gets_its_audience_at_the_upgrade() throws Exception {
        agent.close();
        Files.delete(journal().resolve(RememberedAppFile.NAME));
        setAudience(STATS, Launching.ORDINARY);
        bench.open().close();
        bench.apps.clear();
        agent = bench.open();
        open(ADA);
        bench.users.setGroups("ada", "other");
        assertClosedToAll();
    }

    @Test
    void a_session_whose_app_is_unknown_protects_its_home_and_is_closed_until_the_app_returns() throws Exception {
        agent.close();
        Files.writeString(journal().resolve(RememberedAppFile.NAME), "{}");
        bench.apps.clear();
        agent = bench.open();
        assertClosedToAll();
        assertThat(agent.homesOf(session.key())).contains(ADA);
        bench.app("desk", "answers");
        open(ADA);
    }

    private Path journal() {
        return bench.state.resolve("journal/" + session.id());
    }

    private void restartAgent() throws IOException {
        agent.close();
        agent = bench.open();
    }

    /// Rewrites the journal as version c597d6f5 wrote it.
    private static void removeAccounts(Path directory) throws IOException {
        Path sharing = directory.resolve("sharing");
        Files.writeString(sharing, Files.readString(sharing).replaceAll(",\"(link|account)\":\"[^\"]*\"", ""));
        Path file = directory.resolve("record");
        SessionRecord record = SessionRecordFormat.read(Files.readAllBytes(file));
        Session unbound = record.toSession(new SessionState.Reserved(record.since(), 0));
        unbound = new Session(
                unbound.id(),
                unbound.key(),
                unbound.kind(),
                unbound.demand(),
                unbound.node(),
                unbound.since(),
                unbound.state());
        Files.write(
                file,
                SessionRecordFormat.write(record.claimed(unbound)
                        .ready(record.progress().readyAt().orElseThrow())));
        assertThat(SessionRecordFormat.read(Files.readAllBytes(file)).account()).isEmpty();
    }

    private void assertEndedForFormerAccount() throws Exception {
        assertThat(List.of(admit(ADA), admit(BEN))).allMatch(Verdict.Absent.class::isInstance);
        assertThat(AgentFixture.await(agent, session.id(), "ended").state())
                .isInstanceOfSatisfying(
                        SessionState.Ended.class,
                        ended -> assertThat(ended.end()).isEqualTo(End.Stopped.ACCOUNT_REMOVED));
        session = bench.startAndAwaitReady(agent, "ada", "desk");
        open(ADA);
    }

    private void assertClosedToAll() throws InterruptedException {
        assertThat(List.of(admit(ADA), admit(BEN))).allMatch(Verdict.Absent.class::isInstance);
        assertThat(agent.share(session.id(), ADA, NEW_LINK)).isInstanceOf(SharingAnswer.Refused.class);
        assertThat(agent.share(session.id(), CAROL, new SharingChange.Join(CODE)))
                .isInstanceOf(SharingAnswer.Refused.class);
    }

    private Session currentSession() {
        return agent.current().session(session.id()).orElseThrow();
    }

    private Verdict admit(UserId user) {
        Principal principal = new Principal(user, Set.of("stats"), Set.of(Scope.USE));
        return agent.admit(new AccessRequest(session.id(), principal, AccessRequest.Traffic.WEBSOCKET));
    }

    private Lease open(UserId user) {
        Verdict verdict = admit(user);
        assertThat(verdict).isInstanceOf(Verdict.Open.class);
        Lease lease = ((Verdict.Open) verdict).lease();
        assertThat(lease.stillAllowed()).isTrue();
        return lease;
    }

    private void publishFor(UserId... users) {
        setAudience(
                new Audience(Set.of(users), Set.of()),
                Launching.ORDINARY.withPublished(new Published("guid", "r1", Map.of())));
    }

    private void setAudience(Audience audience, Launching launching) {
        setAudience(session.app(), audience, launching);
    }

    private void setAudience(AppId id, Audience audience, Launching launching) {
        App app = bench.apps.get(id).app();
        App changed = new App(
                app.id(),
                app.kind(),
                app.title(),
                app.display().description(),
                app.directory(),
                app.command(),
                app.environment(),
                app.demand(),
                audience,
                app.timeouts().idle(),
                app.startTimeout());
        bench.apps.put(app.id(), new AppCatalog.Entry(changed.withLaunching(launching), Optional.empty()));
    }
}
