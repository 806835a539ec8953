package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.ServiceStatus.State;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.ServiceMetadata;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.StartResult;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceSupervisorTest {
    private static final AppId SITE = new AppId("site");
    private static final Service PLAIN = new Service(List.of(), false);

    @TempDir
    private Path root;

    private AgentFixture bench;

    @BeforeEach
    void setUp() throws IOException {
        bench = new AgentFixture(root);
        bench.app("desk", "answers").service("site", PLAIN, Audience.EVERYBODY, "answers");
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    @Test
    void a_service_runs_only_while_the_node_metadata_lists_it() throws Exception {
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            SessionId replica = ready(agent);
            Session session = agent.current().session(replica).orElseThrow();
            assertThat(session.key()).isEqualTo(ServiceKeys.of(SITE, new NodeName("n1")));
            assertThat(agent.service(SITE, 0).state()).isEqualTo(State.READY);
            agent.change(ServiceMetadata.unset(SITE));
            AgentFixture.await(agent, replica, "ended");
            Await.until("it is off", () -> agent.service(SITE, 0).state() == State.OFF);
            assertThat(bench.machine.launches).hasValue(1);
        }
    }

    @Test
    void a_service_is_given_its_path_prefix() throws Exception {
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            SessionId replica = ready(agent);
            assertThat(bench.kind.prefix).isEqualTo("/service/site");
            agent.change(ServiceMetadata.unset(SITE));
            AgentFixture.await(agent, replica, "ended");
            Await.until("it is off", () -> agent.service(SITE, 0).state() == State.OFF);
            Service hosted = new Service(List.of(), false, List.of("www.example.org"), false);
            bench.service("site", hosted, Audience.EVERYBODY, "answers");
            agent.change(ServiceMetadata.enable(SITE));
            ready(agent);
            assertThat(bench.kind.prefix).isEmpty();
        }
    }

    @Test
    void a_node_runs_the_configured_number_of_replicas_unless_the_service_is_off() throws Exception {
        Service each = new Service(List.of(), false, List.of(), false, 2, Optional.empty());
        bench.service("site", each, Audience.EVERYBODY, "answers");
        try (Agent agent = bench.open()) {
            View both = AgentFixture.await(agent, view -> readyReplicas(view) == 2);
            assertThat(both.sessions().values())
                    .map(Session::key)
                    .containsExactlyInAnyOrder(
                            ServiceKeys.of(SITE, new NodeName("n1"), 1), ServiceKeys.of(SITE, new NodeName("n1"), 2));
            bench.service(
                    "site",
                    new Service(List.of(), false, List.of(), false, 1, Optional.empty()),
                    Audience.EVERYBODY,
                    "answers");
            AgentFixture.await(agent, view -> readyReplicas(view) == 1);
            agent.change(Metadata.Change.set("service.site", "off"));
            AgentFixture.await(agent, view -> readyReplicas(view) == 0);
        }
    }

    private static long readyReplicas(View view) {
        return view.sessions().values().stream()
                .filter(session -> session.state() instanceof SessionState.Ready)
                .count();
    }

    @Test
    void a_replica_that_exits_is_restarted() throws Exception {
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            SessionId first = ready(agent);
            bench.machine.end(first, new WorkloadStatus.Exited(3));
            Await.until("the end is seen", () -> agent.service(SITE, 0).state() == State.FAILED);
            assertThat(agent.service(SITE, 0).why()).contains("status 3");
            SessionId second = AgentFixture.await(
                            agent,
                            view -> readyReplica(view)
                                    .filter(id -> !id.equals(first))
                                    .isPresent())
                    .sessions()
                    .keySet()
                    .stream()
                    .filter(id -> !id.equals(first))
                    .findFirst()
                    .orElseThrow();
            assertThat(bench.machine.alive(second)).isEqualTo(1);
            assertThat(bench.machine.launches).hasValue(2);
        }
    }

    @Test
    void a_replica_is_adopted_after_a_restart_and_not_started_twice() throws Exception {
        SessionId replica;
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            replica = ready(agent);
        }
        try (Agent again = bench.open()) {
            // An adopted replica is probed again before it counts as ready.
            Await.until("it is looked after", () -> again.service(SITE, 0).state() == State.READY);
            assertThat(again.service(SITE, 0).copy()).contains(replica);
            // The agent checks its services every 250 ms. A second replica would be rejected because it has the same
            // session key.
            again.change(Metadata.Change.set("other", "note"));
            assertThat(again.current().sessions()).containsOnlyKeys(replica);
            assertThat(bench.machine.launches).hasValue(1);
        }
    }

    @Test
    void running_replicas_are_kept_when_the_metadata_is_lost() throws Exception {
        SessionId replica;
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            replica = ready(agent);
        }
        Files.writeString(bench.state.resolve("metadata"), "x");
        Files.writeString(bench.state.resolve("metadata.bak"), "x");
        try (Agent again = bench.open()) {
            Await.until(
                    "it is looked after", () -> again.service(SITE, 0).copy().equals(Optional.of(replica)));
            assertThat(ServiceMetadata.enabledApps(again.change(Metadata.Change.NOTHING)))
                    .containsExactly(SITE);
            assertThat(again.service(SITE, 0).state()).isEqualTo(State.READY);
        }
    }

    @Test
    void the_install_command_runs_before_the_first_start_and_again_after_it_changes() throws Exception {
        Path ran = root.resolve("ran");
        List<String> install = List.of("/bin/sh", "-c", "echo one; echo two; echo x >> " + ran);
        bench.service("site", new Service(install, false), Audience.EVERYBODY, "answers");
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            ready(agent);
            ServiceStatus look = agent.service(SITE, 0);
            assertThat(look.output()).containsExactly("one", "two");
            assertThat(agent.service(SITE, look.next()).output()).isEmpty();
            assertThat(bench.state.resolve("services/site.install.log")).hasContent("one\ntwo\n");
            agent.change(ServiceMetadata.unset(SITE));
            Await.until("it is off", () -> agent.service(SITE, 0).state() == State.OFF);
            agent.change(ServiceMetadata.enable(SITE));
            ready(agent);
            assertThat(ran).hasContent("x\n");
            agent.change(ServiceMetadata.unset(SITE));
            Await.until("it is off", () -> agent.service(SITE, 0).state() == State.OFF);
            List<String> changed = List.of("/bin/sh", "-c", "echo y >> " + ran);
            bench.service("site", new Service(changed, false), Audience.EVERYBODY, "answers");
            agent.change(ServiceMetadata.enable(SITE));
            ready(agent);
            assertThat(ran).hasContent("x\ny\n");
        }
    }

    @Test
    void a_failed_installation_prevents_the_start_and_reports_the_reason() throws Exception {
        Service service = new Service(List.of("/bin/sh", "-c", "echo no room here; exit 7"), false);
        bench.service("site", service, Audience.EVERYBODY, "answers");
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            Await.until("it fails", () -> agent.service(SITE, 0).state() == State.FAILED);
            assertThat(agent.service(SITE, 0).why()).contains("status 7", "no room here");
            assertThat(bench.machine.launches).hasValue(0);
            assertThat(agent.change(ServiceMetadata.unset(SITE)).entries()).isEmpty();
        }
    }

    @Test
    void a_user_cannot_start_a_service_and_an_app_cannot_start_as_a_service() throws Exception {
        try (Agent agent = bench.open()) {
            assertThat(bench.start(agent, "ada", "site"))
                    .isInstanceOfSatisfying(
                            StartResult.Impossible.class,
                            no -> assertThat(no.reason().text()).contains("carrel launch"));
            var key = ServiceKeys.of(new AppId("desk"), new NodeName("n1"));
            assertThat(agent.start(key, new RequestId("r"))).isInstanceOf(StartResult.Impossible.class);
            assertThat(bench.machine.launches).hasValue(0);
        }
    }

    @Test
    void a_service_admits_only_its_audience() throws Exception {
        Audience stats = new Audience(Set.of(new UserId("ben")), Set.of("stats"));
        bench.service("site", PLAIN, stats, "answers");
        try (Agent agent = bench.open()) {
            agent.change(ServiceMetadata.enable(SITE));
            SessionId replica = ready(agent);
            assertThat(isAdmitted(agent, replica, "ada", "stats")).isTrue();
            assertThat(isAdmitted(agent, replica, "ben")).isTrue();
            assertThat(isAdmitted(agent, replica, "cyd")).isFalse();
            assertThat(isAdmitted(agent, replica, "_anybody")).isFalse();
            assertThat(agent.admit(new AccessRequest(
                            replica, new Principal(new UserId("ben"), Set.of(), Set.of(Scope.METRICS)), Traffic.HTTP)))
                    .isInstanceOf(Verdict.Absent.class);
            var lease = ((Verdict.Open) agent.admit(request(replica, "ben"))).lease();
            bench.service("site", PLAIN, new Audience(Set.of(), Set.of("stats")), "answers");
            assertThat(lease.stillAllowed()).isFalse();
            bench.service("site", new Service(List.of(), true), stats, "answers");
            assertThat(isAdmitted(agent, replica, "_anybody")).isTrue();
            bench.app("site", "answers"); // The app is no longer a service.
            assertThat(isAdmitted(agent, replica, "ben")).isFalse();
        }
    }

    private static boolean isAdmitted(Agent agent, SessionId replica, String user, String... groups) {
        return agent.admit(request(replica, user, groups)) instanceof Verdict.Open;
    }

    private static AccessRequest request(SessionId replica, String user, String... groups) {
        return new AccessRequest(
                replica, new Principal(Owner.parse(user), Set.of(groups), Set.of(Scope.USE)), Traffic.HTTP);
    }

    private static SessionId ready(Agent agent) throws Exception {
        SessionId replica = readyReplica(
                        AgentFixture.await(agent, view -> readyReplica(view).isPresent()))
                .orElseThrow();
        Await.until("the keeper sees it", () -> agent.service(SITE, 0).state() == State.READY);
        return replica;
    }

    private static Optional<SessionId> readyReplica(View view) {
        return view.sessions().values().stream()
                .filter(session -> session.app().equals(SITE) && session.state() instanceof SessionState.Ready)
                .map(Session::id)
                .findFirst();
    }
}
