package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.session.kind.CookieKeys;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.Begun;
import org.carrel.cluster.view.Sample;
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

/// RStudio without a server of the machine's own: an `rserver` for each session, all with this program's uid.
@Needs(Thing.PERL)
@Timeout(120)
class OwnRserverTest {
    private RealBench bench;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        assumeFalse(
                RStudioServerDouble.isReal() && System.getProperty("user.name").equals("root"),
                "a real rserver gives root no R; Carrel as root doesn't ask it to");
        bench = new RealBench(directory.resolve("state"));
        List<String> rserver = RStudioServerDouble.program(directory.resolve("bin"));
        bench.app(
                "rstudio",
                new RStudioDriver(new CookieKeys(), false),
                Optional.empty(),
                Duration.ofSeconds(40),
                rserver.toArray(String[]::new));
        bench.app(
                "older",
                new RStudioDriver(new CookieKeys(), false),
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

    private static SessionId begin(Agent agent, String name) throws InterruptedException {
        return begin(agent, "rstudio", name);
    }

    private static SessionId begin(Agent agent, String app, String name) throws InterruptedException {
        SessionKey key = new SessionKey(new UserId("ada"), new AppId(app), name);
        Begun begun = agent.begin(key, new RequestId("click-" + name + System.nanoTime()));
        SessionId id = ((Begun.Granted) begun).session().id();
        AgentBench.await(agent, id, "ready");
        return id;
    }

    /// As a gateway does it, with what the agent tells it to put in.
    private static Reply ask(Agent agent, SessionId id, String method, String path, String body) throws Exception {
        Verdict.Open open = (Verdict.Open)
                agent.admit(new AccessRequest(id, AgentBench.principal("ada"), AccessRequest.Traffic.HTTP));
        open.lease().close();
        String cookie = open.inject().getFirst().value();
        Session session = agent.current().session(id).orElseThrow();
        SocketAddress server = switch (RealBench.endpoint(session)) {
            case Endpoint.Unix(var socket) -> UnixDomainSocketAddress.of(socket);
            case Endpoint.Tcp(var port) -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        };
        return RStudioServerDouble.exchange(
                server,
                method + " " + path + " HTTP/1.1\r\nHost: x\r\nCookie: " + cookie + "\r\nX-RS-CSRF-Token: "
                        + cookie.replaceAll(".*rs-csrf-token=", "") + "\r\nContent-Length: " + body.length()
                        + "\r\n\r\n" + body);
    }

    private static RStudioPage page(Agent agent, SessionId id) throws Exception {
        RStudioPage page =
                new RStudioPage((method, path, body, _) -> ask(agent, id, method, path, body), "http://localhost/");
        page.begin();
        return page;
    }

    private static void awaitWork(Agent agent, SessionId id) throws Exception {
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
    void three_sessions_of_one_user_stand_side_by_side_outlive_carrel_and_resume_by_name() throws Exception {
        Map<String, SessionId> ids = new HashMap<>();
        List<String> pids = new ArrayList<>();
        List<String> names = List.of(SessionKey.DEFAULT_NAME, "big", "third");
        try (Agent agent = bench.open()) {
            for (String name : names) {
                ids.put(name, begin(agent, name));
                RStudioPage page = page(agent, ids.get(name));
                page.type("x <- \"" + name + "\"");
                pids.add(page.value("Sys.getpid()"));
            }
            assertThat(pids).doesNotHaveDuplicates();
            page(agent, ids.get("third")).type("Sys.sleep(60)");
            awaitWork(agent, ids.get("third"));
        }
        try (Agent agent = bench.open()) {
            for (String name : names.subList(0, 2)) {
                RStudioPage page = page(agent, ids.get(name));
                assertThat(page.value("x")).as("adopted").isEqualTo(name);
                assertThat(page.value("Sys.getpid()")).isIn(pids);
            }
            agent.stop(ids.get("big"), new End.Stopped("ada"));
            AgentBench.await(agent, ids.get("big"), "ended");
            assertThat(isAlive(pids.get(1))).isFalse();
            assertThat(page(agent, begin(agent, "big")).value("x"))
                    .as("what it held")
                    .isEqualTo("big");
            assertThat(isAlive(pids.get(2))).isTrue();
            assertThat(agent.stopAll(new End.Stopped("ada"), Duration.ofSeconds(40)))
                    .isZero();
        }
    }

    @Test
    void an_rserver_that_knows_no_sockets_has_a_port_where_only_its_user_is_signed_on() throws Exception {
        RStudioServerDouble.needsDouble();
        try (Agent agent = bench.open()) {
            SessionId id = begin(agent, "older", SessionKey.DEFAULT_NAME);
            page(agent, id).type("Sys.sleep(60)");
            awaitWork(agent, id);
            Session session = agent.current().session(id).orElseThrow();
            int port = ((Endpoint.Tcp) RealBench.endpoint(session)).port();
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
