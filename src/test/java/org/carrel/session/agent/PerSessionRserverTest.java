package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.Sample;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.kind.RStudioCookieKeys;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.RStudioPage;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.RStudioServerDouble.Reply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests RStudio without a system-wide server. Each session has its own `rserver`, which runs under Carrel's UID.
@Needs(Thing.PERL)
@Timeout(120)
class PerSessionRserverTest {
    private RealAgentFixture bench;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        assumeFalse(
                RStudioServerDouble.isReal() && System.getProperty("user.name").equals("root"),
                "a real rserver gives root no R; Carrel as root doesn't ask it to");
        bench = new RealAgentFixture(directory.resolve("state"));
        List<String> rserver = RStudioServerDouble.program(directory.resolve("bin"));
        bench.app(
                "rstudio",
                new RStudioDriver(new RStudioCookieKeys(), false),
                Optional.empty(),
                Duration.ofSeconds(40),
                rserver.toArray(String[]::new));
        bench.app(
                "older",
                new RStudioDriver(new RStudioCookieKeys(), false),
                Optional.empty(),
                Duration.ofSeconds(40),
                rserver.getFirst(),
                rserver.getLast(),
                "--without-sockets=1");
    }

    @AfterEach
    void close() throws Exception {
        if (bench != null) bench.close();
    }

    private static SessionId start(Agent agent, String name) throws InterruptedException {
        return start(agent, "rstudio", name);
    }

    private static SessionId start(Agent agent, String app, String name) throws InterruptedException {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId(app), name);
        StartResult result = agent.start(key, new RequestId("click-" + name + System.nanoTime()));
        SessionId id = ((StartResult.Granted) result).session().id();
        AgentFixture.await(agent, id, "ready");
        return id;
    }

    /// Sends a request as a gateway would, with the cookie that the agent provides.
    private static Reply send(Agent agent, SessionId id, String method, String path, String body) throws Exception {
        Verdict.Open open = (Verdict.Open)
                agent.admit(new AccessRequest(id, AgentFixture.principal("ada"), AccessRequest.Traffic.HTTP));
        open.lease().close();
        String cookie = open.inject().getFirst().value();
        Session session = agent.current().session(id).orElseThrow();
        SocketAddress server = switch (RealAgentFixture.endpoint(session)) {
            case Endpoint.Unix(var socket) -> UnixDomainSocketAddress.of(socket);
            case Endpoint.Tcp(var port) -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        };
        return RStudioServerDouble.exchange(
                server,
                method + " " + path + " HTTP/1.1\r\nHost: x\r\nCookie: " + cookie + "\r\nX-RS-CSRF-Token: "
                        + cookie.replaceAll(".*rs-csrf-token=", "") + "\r\nContent-Length: " + body.length()
                        + "\r\n\r\n" + body);
    }

    static RStudioPage page(Agent agent, SessionId id) throws Exception {
        RStudioPage page =
                new RStudioPage((method, path, body, _) -> send(agent, id, method, path, body), "http://localhost/");
        page.initialize();
        return page;
    }

    private static void awaitBusy(Agent agent, SessionId id) throws Exception {
        Await.until(
                "R waits for something, and that is work",
                () -> agent.current()
                        .sample(id)
                        .map(Sample::verdict)
                        .filter(verdict -> verdict.toString().contains("the session is busy"))
                        .isPresent());
    }

    private static boolean isAlive(String pid) {
        return ProcessHandle.of(Long.parseLong(pid))
                .filter(ProcessHandle::isAlive)
                .isPresent();
    }

    @Test
    void three_sessions_of_one_user_run_concurrently_survive_a_restart_and_resume_by_name() throws Exception {
        Map<String, SessionId> ids = new HashMap<>();
        List<String> pids = new ArrayList<>();
        List<String> names = List.of(SessionKey.DEFAULT_NAME, "big", "third");
        try (Agent agent = bench.open()) {
            for (String name : names) {
                ids.put(name, start(agent, name));
                RStudioPage page = page(agent, ids.get(name));
                page.type("x <- \"" + name + "\"");
                pids.add(page.value("Sys.getpid()"));
            }
            assertThat(pids).doesNotHaveDuplicates();
            page(agent, ids.get("third")).type("Sys.sleep(60)");
            awaitBusy(agent, ids.get("third"));
        }
        try (Agent agent = bench.open()) {
            for (String name : names.subList(0, 2)) {
                RStudioPage page = page(agent, ids.get(name));
                assertThat(page.value("x")).as("adopted").isEqualTo(name);
                assertThat(page.value("Sys.getpid()")).isIn(pids);
            }
            agent.stop(ids.get("big"), new End.Stopped("ada"));
            AgentFixture.await(agent, ids.get("big"), "ended");
            assertThat(isAlive(pids.get(1))).isFalse();
            assertThat(page(agent, start(agent, "big")).value("x"))
                    .as("what it held")
                    .isEqualTo("big");
            assertThat(isAlive(pids.get(2))).isTrue();
            assertThat(agent.stopAll(new End.Stopped("ada"), Duration.ofSeconds(40)))
                    .isZero();
        }
    }

    @Test
    void a_sample_has_the_open_project() throws Exception {
        RStudioServerDouble.assumeDouble();
        try (Agent agent = bench.open()) {
            SessionId id = start(agent, SessionKey.DEFAULT_NAME);
            page(agent, id).type("x <- \"started\"");
            Path active = bench.launcher
                    .home(new UserId("ada"))
                    .resolve(".local/share/rstudio-apps/rstudio/rstudio/sessions/active");
            try (var sessions = Files.newDirectoryStream(active, "session-*")) {
                for (Path session : sessions) Files.writeString(session.resolve("properites/project"), "~/thesis");
            }
            Await.until(
                    "the project is reported",
                    () -> agent.current().sample(id).flatMap(Sample::project).equals(Optional.of("~/thesis")));
            assertThat(agent.stopAll(new End.Stopped("ada"), Duration.ofSeconds(40)))
                    .isZero();
        }
    }

    @Test
    void only_the_first_app_resumes_the_state_that_all_apps_shared_in_0_10_0() throws Exception {
        RStudioServerDouble.assumeDouble();
        try (Agent agent = bench.open()) {
            SessionId id = start(agent, SessionKey.DEFAULT_NAME);
            page(agent, id).type("x <- \"kept\"");
            agent.stop(id, new End.Stopped("ada"));
            AgentFixture.await(agent, id, "ended");
            Path share = bench.launcher.home(new UserId("ada")).resolve(".local/share");
            Files.move(share.resolve("rstudio-apps/rstudio/rstudio"), share.resolve("rstudio"));

            assertThat(page(agent, start(agent, SessionKey.DEFAULT_NAME)).value("x"))
                    .isEqualTo("kept");
            assertThat(page(agent, start(agent, "older", SessionKey.DEFAULT_NAME))
                            .value("exists(\"x\")"))
                    .isEqualTo("FALSE");
            assertThat(agent.stopAll(new End.Stopped("ada"), Duration.ofSeconds(40)))
                    .isZero();
        }
    }

    @Test
    void an_rserver_without_socket_support_uses_a_port_and_signs_in_only_its_user() throws Exception {
        RStudioServerDouble.assumeDouble();
        try (Agent agent = bench.open()) {
            SessionId id = start(agent, "older", SessionKey.DEFAULT_NAME);
            page(agent, id).type("Sys.sleep(60)");
            awaitBusy(agent, id);
            Session session = agent.current().session(id).orElseThrow();
            int port = ((Endpoint.Tcp) RealAgentFixture.endpoint(session)).port();
            assertThat(RStudioServerDouble.exchange(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                                    "GET / HTTP/1.1\r\nHost: x\r\nUser-Agent: Firefox\r\n\r\n")
                            .status())
                    .isEqualTo(302);
            assertThat(RStudioServerDouble.exchange(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                                    "GET /auth-sign-in HTTP/1.1\r\nHost: x\r\nUser-Agent: Firefox\r\n\r\n")
                            .head())
                    .as("nobody else is signed on")
                    .doesNotContain("user-id");
            assertThat(agent.stopAll(new End.Stopped("ada"), Duration.ofSeconds(40)))
                    .isZero();
        }
    }
}
