package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Header;
import org.carrel.cluster.SharingAnswer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionSharingTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final String CODE = "c".repeat(64);

    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root);
        bench.app("desk", "answers");
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    @Test
    void a_participant_is_admitted_and_the_app_receives_their_role() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = startSharedSession(agent, ShareRole.VIEW);
            assertThat(request(agent, session, ADA))
                    .isInstanceOfSatisfying(
                            Verdict.Open.class,
                            open -> assertThat(open.inject())
                                    .extracting(Header::name)
                                    .doesNotContain("X-Carrel-Role"));
            assertThat(request(agent, session, BEN))
                    .isInstanceOfSatisfying(
                            Verdict.Open.class,
                            open -> assertThat(open.inject()).contains(new Header("X-Carrel-Role", "view")));
        }
    }

    @Test
    void a_removed_participant_has_no_access_even_after_a_restart() throws Exception {
        Session session;
        try (Agent agent = bench.open()) {
            session = startSharedSession(agent, ShareRole.WORK);
            Lease lease = ((Verdict.Open) request(agent, session, BEN)).lease();
            assertThat(lease.stillAllowed()).isTrue();
            applyChange(agent, session, ADA, new SharingChange.Dismiss(BEN));
            assertThat(lease.stillAllowed()).isFalse();
        }
        try (Agent agent = bench.open()) {
            assertThat(request(agent, session, BEN)).isInstanceOf(Verdict.Absent.class);
            assertThat(request(agent, session, ADA)).isInstanceOf(Verdict.Open.class);
        }
    }

    @Test
    void a_participant_keeps_access_after_a_restart_unless_the_sharing_file_is_damaged() throws Exception {
        Session session;
        try (Agent agent = bench.open()) {
            session = startSharedSession(agent, ShareRole.WORK);
        }
        Path file;
        try (Agent agent = bench.open()) {
            assertThat(request(agent, session, BEN)).isInstanceOf(Verdict.Open.class);
            file = bench.state.resolve("journal/" + session.id() + "/sharing");
            assertThat(file).isNotEmptyFile();
        }
        Files.writeString(file, "{\"participants\":[{\"user\":\"ben\"}]}");
        try (Agent agent = bench.open()) {
            assertThat(request(agent, session, BEN)).isInstanceOf(Verdict.Absent.class);
        }
    }

    @Test
    void a_role_change_revokes_the_leases_of_the_old_role() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = startSharedSession(agent, ShareRole.WORK);
            Lease lease = ((Verdict.Open) request(agent, session, BEN)).lease();
            applyChange(agent, session, ADA, new SharingChange.EndAll());
            applyChange(agent, session, ADA, offer(ShareRole.VIEW));
            applyChange(agent, session, BEN, new SharingChange.Join(CODE));
            assertThat(lease.stillAllowed()).isFalse();
        }
    }

    @Test
    void the_owner_sees_who_has_a_page_open() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = startSharedSession(agent, ShareRole.WORK);
            Lease lease = ((Verdict.Open) request(agent, session, BEN)).lease();
            lease.connections(1);
            AgentFixture.await(agent, view -> isHere(view.session(session.id()), true));
            lease.close();
            AgentFixture.await(agent, view -> isHere(view.session(session.id()), false));
        }
    }

    @Test
    void an_app_can_forbid_links_and_admit_administrators() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            setRules(new SharingRules(false, true));
            assertThat(agent.share(session.id(), ADA, offer(ShareRole.WORK)))
                    .isInstanceOfSatisfying(
                            SharingAnswer.Refused.class,
                            no -> assertThat(no.reason().text()).contains("share: false"));
            assertThat(agent.share(session.id(), BEN, new SharingChange.Ask(ShareRole.WORK, false)))
                    .as("a request from a lecturer")
                    .isInstanceOf(SharingAnswer.Refused.class);
            applyChange(agent, session, BEN, new SharingChange.Ask(ShareRole.WORK, true));
            assertThat(request(agent, session, BEN)).isInstanceOf(Verdict.Open.class);
        }
    }

    @Test
    void a_lecturer_needs_approval_even_where_administrators_do_not() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            setRules(new SharingRules(true, true));
            applyChange(agent, session, BEN, new SharingChange.Ask(ShareRole.WORK, false));
            assertThat(request(agent, session, BEN)).isInstanceOf(Verdict.Absent.class);
        }
    }

    @Test
    void a_requester_cannot_approve_their_own_access() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            applyChange(agent, session, BEN, new SharingChange.Ask(ShareRole.WORK, true));
            assertThat(request(agent, session, BEN)).isInstanceOf(Verdict.Absent.class);
        }
    }

    @Test
    void rejects_view_only_sharing_if_the_app_cannot_enforce_it() throws Exception {
        bench.kind.showsPages = false;
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(agent.share(session.id(), ADA, offer(ShareRole.VIEW))).isInstanceOf(SharingAnswer.Refused.class);
            applyChange(agent, session, ADA, offer(ShareRole.WORK));
        }
    }

    private static boolean isHere(Optional<Session> session, boolean here) {
        return session.flatMap(it -> it.sharing().participant(BEN))
                .map(Participant::here)
                .equals(Optional.of(here));
    }

    private Session startSharedSession(Agent agent, ShareRole role) throws Exception {
        Session session = bench.startAndAwaitReady(agent, "ada", "desk");
        applyChange(agent, session, ADA, offer(role));
        applyChange(agent, session, BEN, new SharingChange.Join(CODE));
        return session;
    }

    private static SharingChange offer(ShareRole role) {
        return new SharingChange.Offer(CODE, role, Duration.ofHours(1), 1);
    }

    private static void applyChange(Agent agent, Session session, UserId by, SharingChange change) throws Exception {
        assertThat(agent.share(session.id(), by, change)).isInstanceOf(SharingAnswer.Done.class);
    }

    private static Verdict request(Agent agent, Session session, UserId by) {
        Principal principal = new Principal(by, Set.of(), Set.of(Scope.USE, Scope.ADMIN));
        return agent.admit(new AccessRequest(session.id(), principal, AccessRequest.Traffic.HTTP));
    }

    private void setRules(SharingRules rules) {
        bench.apps.computeIfPresent(new AppId("desk"), (_, entry) -> {
            App app = entry.app();
            App ruled = new App(
                    app.id(),
                    app.kind(),
                    app.title(),
                    app.display().description(),
                    app.directory(),
                    app.command(),
                    app.environment(),
                    app.demand(),
                    Audience.EVERYBODY.with(rules),
                    app.timeouts().idle(),
                    app.startTimeout());
            return new AppCatalog.Entry(ruled, Optional.empty());
        });
    }
}
