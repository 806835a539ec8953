package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.PeerRefusals.Cause;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.app.AppId;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.peer.legacy.LegacyCursor;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.MissingPeerRoleException;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.StartResult;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests sign-outs and handover codes over real peer connections.
class RemoteCredentialsTest {
    private static final UserId ADA = new UserId("ada");
    private static final Account ACCOUNT = new Account(ADA, Set.of(), "1");
    private static final UserDirectory USERS = _ -> Optional.of(ACCOUNT);

    @TempDir
    private Path temp;

    private final FakeAgent agent = FakeAgent.withApps();
    private final FakeAgent localAgent = new FakeAgent(0);
    private PeerClusterFixture lab;
    private Auth ownerAuth;
    private Auth gatewayAuth;
    private ClusterTrust owner;
    private ClusterTrust gateway;

    @BeforeEach
    void open() throws Exception {
        lab = new PeerClusterFixture(temp);
        owner = lab.node("owner", ClusterKeyFixture.BOTH_ROLES);
        gateway = lab.node("gateway", ClusterKeyFixture.BOTH_ROLES);
        ownerAuth = lab.auth(owner, lab.store(owner), USERS);
        gatewayAuth = lab.auth(gateway, lab.store(gateway), USERS);
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    private PeerServer openPeerServer(ClusterTrust node, Auth auth) throws IOException {
        Admission nobody = _ -> new Verdict.Absent();
        return lab.openPeerServer(
                node, PeerServerLimits.DEFAULT, nobody, agent, lab.server(node, agent, new FakeNode(), nobody, auth));
    }

    @Test
    void sign_outs_replicate_to_another_gateway_including_after_a_disconnection() throws Exception {
        TestRequest first = signedIn();
        TestRequest second = signedIn();
        PeerServer peerServer = openPeerServer(owner, ownerAuth);
        List<InetSocketAddress> peers = List.of(peerServer.address());
        StoreReplication replication = lab.follow(gateway, peers);
        assertThat(isSignedIn(gatewayAuth, first)).isTrue();
        ownerAuth.signOut(first);
        Await.until("it is out at the other gateway", () -> !isSignedIn(gatewayAuth, first));
        replication.close(); // This simulates a network partition.
        ownerAuth.signOut(second);
        assertThat(isSignedIn(gatewayAuth, second)).isTrue();
        lab.follow(gateway, peers);
        Await.until("it hears what it missed", () -> !isSignedIn(gatewayAuth, second));
    }

    @Test
    void accepts_sign_outs_only_from_gateways_of_the_same_cluster() throws Exception {
        TestRequest request = signedIn();
        ownerAuth.signOut(request);
        // Otherwise, a compromised agent could create administrator tokens.
        ClusterTrust agentAlone = lab.node("agent-alone", Set.of(Role.AGENT));
        lab.auth(agentAlone, lab.store(agentAlone), USERS).signOut(request);
        PeerServer wrongRole = openPeerServer(agentAlone, ownerAuth);
        try (PeerClusterFixture others = new PeerClusterFixture(Files.createDirectory(temp.resolve("others")))) {
            ClusterTrust stranger = others.node("stranger", ClusterKeyFixture.BOTH_ROLES);
            lab.auth(stranger, lab.store(stranger), USERS).signOut(request);
            PeerServer strange = openPeerServer(stranger, ownerAuth);
            lab.follow(gateway, List.of(wrongRole.address(), strange.address()))
                    .awaitCaughtUp(System.nanoTime() + Duration.ofSeconds(30).toNanos());
            Await.until(
                    "both were tried",
                    () -> wrongRole.counts().connections() > 0
                            && gateway.refusals().count(Cause.FOREIGN) > 0);
            PeerCalls calls = lab.closeLater(new PeerCalls(gateway));
            assertThatExceptionOfType(MissingPeerRoleException.class)
                    .isThrownBy(() -> NodeCalls.LEGACY_CREDENTIALS.send(
                            calls, wrongRole.address(), new LegacyCursor("", 0, 0), Duration.ofSeconds(20)));
        }
        assertThat(isSignedIn(gatewayAuth, request)).isTrue();
    }

    @Test
    void a_code_created_through_one_gateway_can_be_redeemed_once_through_another() throws Exception {
        Session session = startSession();
        HandOverCodes remote = remoteCodes(openPeerServer(owner, ownerAuth));
        HandOverCodes here = ownerAuth.codes();
        TestRequest origin = TestRequest.get("/");
        var started = gatewayAuth.handOver().start(origin);
        TestRequest browser =
                origin.with("Cookie", pair(started.cookie().orElseThrow().value()));
        String code = gatewayAuth
                .issueHandoverCode(remote, signedIn(), session.id(), started.challenge())
                .orElseThrow();
        // After the code is redeemed on the session's node, the other gateway must reject it.
        Optional<Header> cookie = ownerAuth.handOver().redeem(here, code, session.id(), browser);
        assertThat(cookie).isPresent();
        assertThat(gatewayAuth.handOver().redeem(remote, code, session.id(), browser))
                .isEmpty();
        TestRequest inside =
                TestRequest.get("/").with("Cookie", pair(cookie.get().value()));
        assertThat(gatewayAuth.identities().identify(inside, new Origin.OfSession(session.id())))
                .isInstanceOf(Identity.Known.class);
    }

    @Test
    void a_code_is_invalid_in_another_browser_for_another_session_or_on_the_wrong_node() throws Exception {
        Session session = startSession();
        HandOverCodes remote = remoteCodes(openPeerServer(owner, ownerAuth));
        TestRequest origin = TestRequest.get("/");
        var started = gatewayAuth.handOver().start(origin);
        TestRequest browser =
                origin.with("Cookie", pair(started.cookie().orElseThrow().value()));
        SessionId other = SessionId.of(new byte[10]);
        for (TestRequest wrong : List.of(origin, origin.with("Cookie", "carrel_verifier=" + "x".repeat(43)))) {
            String code = issueCode(remote, session, started.challenge());
            assertThat(gatewayAuth.handOver().redeem(remote, code, session.id(), wrong))
                    .isEmpty();
            assertThat(gatewayAuth.handOver().redeem(remote, code, session.id(), browser))
                    .as("a try uses it up")
                    .isEmpty();
        }
        String code = issueCode(remote, session, started.challenge());
        assertThat(gatewayAuth.handOver().redeem(gatewayAuth.codes(), code, session.id(), browser))
                .isEmpty();
        assertThat(gatewayAuth.handOver().redeem(remote, code, other, browser)).isEmpty();
        assertThat(gatewayAuth.issueHandoverCode(remote, signedIn(), other, started.challenge()))
                .as("nobody has that session")
                .isEmpty();
        assertThat(gatewayAuth.issueHandoverCode(remote, signedIn(), session.id(), "no challenge"))
                .isEmpty();
    }

    @Test
    void a_code_for_a_cloud_instance_is_found_on_whichever_node_created_it() throws Exception {
        startSession();
        SessionId machine = SessionId.of(new byte[10]);
        HandOverCodes remote = remoteCodes(openPeerServer(owner, ownerAuth));
        TestRequest origin = TestRequest.get("/");
        var started = gatewayAuth.handOver().start(origin);
        TestRequest browser =
                origin.with("Cookie", pair(started.cookie().orElseThrow().value()));
        for (HandOverCodes maker : List.of(ownerAuth.codes(), gatewayAuth.codes())) {
            String code = issueCodeFor(machine, maker, started.challenge());
            assertThat(gatewayAuth.handOver().redeem(remote, code, machine, browser))
                    .isPresent();
            assertThat(gatewayAuth.handOver().redeem(remote, code, machine, browser))
                    .isEmpty();
        }
    }

    private String issueCodeFor(SessionId machine, HandOverCodes maker, String challenge) throws Exception {
        return gatewayAuth
                .issueHandoverCode(maker, signedIn(), machine, challenge)
                .orElseThrow();
    }

    @Test
    void the_node_that_stores_a_code_cannot_forge_its_user() throws Exception {
        Session session = startSession();
        TestRequest origin = TestRequest.get("/");
        var started = gatewayAuth.handOver().start(origin);
        TestRequest browser =
                origin.with("Cookie", pair(started.cookie().orElseThrow().value()));
        String forged = "mallory|l|1|0|0|9999999999||";
        String code = ownerAuth
                .codes()
                .issue(session.id(), started.challenge(), forged)
                .orElseThrow();
        assertThat(gatewayAuth.handOver().redeem(ownerAuth.codes(), code, session.id(), browser))
                .isEmpty();
    }

    private String issueCode(HandOverCodes codes, Session session, String challenge) throws Exception {
        return gatewayAuth
                .issueHandoverCode(codes, signedIn(), session.id(), challenge)
                .orElseThrow();
    }

    private Session startSession() throws InterruptedException {
        StartResult started =
                agent.startSession(new SessionKey(ADA, new AppId("faithful"), "default"), new RequestId("once"));
        assertThat(started).isInstanceOf(StartResult.Granted.class);
        return ((StartResult.Granted) started).session();
    }

    private HandOverCodes remoteCodes(PeerServer peerServer) throws Exception {
        PeerCalls calls = lab.closeLater(new PeerCalls(gateway));
        PeerSessionViews neighbours = lab.closeLater(new PeerSessionViews(
                gateway.node(),
                localAgent,
                () -> List.of(peerServer.address()),
                calls,
                UserStatuses.NONE,
                InstantSource.system()));
        Await.until(
                "the session is known", () -> !neighbours.current().sessions().isEmpty());
        return new ClusterHandoverCodes(localAgent, gatewayAuth.codes(), neighbours, calls);
    }

    private TestRequest signedIn() {
        return TestRequest.get("/")
                .with(
                        "Cookie",
                        pair(ownerAuth
                                .newSignInCookie(ACCOUNT, TestRequest.get("/"))
                                .value()));
    }

    private static String pair(String setCookie) {
        return setCookie.substring(0, setCookie.indexOf(';'));
    }

    private static boolean isSignedIn(Auth at, TestRequest request) {
        return at.identities().identify(request, Origin.PORTAL) instanceof Identity.Known;
    }
}
