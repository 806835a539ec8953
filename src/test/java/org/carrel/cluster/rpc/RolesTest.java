package org.carrel.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.json.Json;
import org.carrel.cluster.transport.Calls;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorCounts.Turned;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.transport.Refused;
import org.carrel.cluster.transport.Status;
import org.carrel.cluster.transport.Talk;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.LegacyCourses;
import org.carrel.feature.homes.legacy.LegacyHomes;
import org.carrel.feature.homes.service.HomeCalls;
import org.carrel.feature.homes.service.ReplicaCalls;
import org.carrel.feature.publishing.legacy.LegacyApps;
import org.carrel.feature.publishing.service.PublishingCalls;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.FullProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the roles of a certificate let a node ask for, at a real door.
class RolesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @TempDir
    private Path temp;

    private final List<String> answered = new CopyOnWriteArrayList<>();
    private final AtomicInteger knocks = new AtomicInteger();
    private PeerLab lab;
    private Door door;

    @BeforeEach
    void open() throws IOException {
        lab = new PeerLab(temp);
        FakeAgent agent = FakeAgent.withApps();
        door = lab.door(
                lab.node("owner", Role.ALL),
                DoorLimits.DEFAULT,
                request -> {
                    knocks.incrementAndGet();
                    return new Verdict.Absent();
                },
                agent,
                path -> FullProtocol.PROTOCOL.find(path).map(this::recorded));
    }

    private Calls.Call recorded(NodeCall<?, ?> call) {
        return new Calls.Call() {
            @Override
            public Set<Role> asks() {
                return call.asks();
            }

            @Override
            public byte[] answer(Peer peer, byte[] question) {
                answered.add(call.path());
                return Json.bytes(Map.of());
            }
        };
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    private void ask(PeerCalls calls, NodeCall<?, ?> call) throws IOException, InterruptedException {
        raw(call.path()).ask(calls, door.address(), Map.of(), PATIENCE);
    }

    private static NodeCall<Map, Map> raw(String path) {
        return new NodeCall<>(path, Role.ALL, Role.ALL, Map.class, Map.class, (_, _, asked) -> asked);
    }

    @Test
    void each_role_is_answered_what_it_may_ask_and_refused_everything_else() throws Exception {
        long refused = 0;
        for (Role role : Role.values()) {
            PeerCalls calls = lab.keep(new PeerCalls(lab.node(role.word(), Set.of(role))));
            for (NodeCall<?, ?> call : FullProtocol.PROTOCOL.calls()) {
                answered.clear();
                if (call.asks().contains(role)) {
                    ask(calls, call);
                    assertThat(answered).containsExactly(call.path());
                    continue;
                }
                refused++;
                assertThatIOException()
                        .as("%s asks %s", role, call.path())
                        .isThrownBy(() -> ask(calls, call))
                        .withMessageContaining("403")
                        .withMessageContaining("certificate only grants " + role.word());
                assertThat(answered).isEmpty();
            }
        }
        assertThat(door.counts().turned(Turned.ROLE)).isEqualTo(refused);
    }

    @Test
    void an_agent_may_ask_for_nothing_in_a_user_s_name() {
        List<NodeCall<?, ?>> asked = FullProtocol.PROTOCOL.calls().stream()
                .filter(call -> call.asks().contains(Role.AGENT))
                .toList();
        assertThat(asked)
                .containsExactlyInAnyOrder(
                        NodeCalls.STORE,
                        NodeCalls.SHUT_OUT,
                        NodeCalls.CLAIM,
                        NodeCalls.RENEW,
                        // tells it names and groups, no passwords
                        NodeCalls.USERS,
                        LegacyCourses.CALL,
                        LegacyApps.CHANGES_CALL,
                        PublishingCalls.PIECE,
                        PublishingCalls.HOLD,
                        LegacyHomes.CALL,
                        HomeCalls.LOCATIONS,
                        HomeCalls.OPEN,
                        HomeCalls.PIECE,
                        HomeCalls.CANCEL,
                        HomeCalls.ARRIVED,
                        ReplicaCalls.REPLICAS,
                        ReplicaCalls.RECEIVE,
                        ReplicaCalls.WRITE,
                        ReplicaCalls.READ,
                        // only for its own homes
                        ReplicaCalls.RECOVER);
    }

    @Test
    void a_preface_of_a_machine_that_is_no_gateway_gets_no_further() throws Exception {
        MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        EventLoop loop = group.next();
        try {
            Trust agent = lab.node("agent", Set.of(Role.AGENT));
            assertThat(status(loop, agent)).isEqualTo(Status.ROLE);
            assertThat(knocks).as("the owner was not even asked").hasValue(0);
            assertThat(door.counts().turned(Turned.ROLE)).isEqualTo(1);
            assertThat(status(loop, lab.node("gateway", Set.of(Role.GATEWAY)))).isEqualTo(Status.ABSENT);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    private Status status(EventLoop loop, Trust by) {
        try {
            Talk.open(loop, door.address(), by, new UserId("ada"), new SessionId("adaadaadaadaadaa"));
            throw new AssertionError("let in");
        } catch (java.util.concurrent.CompletionException refused) {
            return ((Refused) refused.getCause()).status();
        }
    }

    @Test
    void a_call_that_is_not_in_the_table_is_nobody_s() throws Exception {
        PeerCalls calls = lab.keep(new PeerCalls(lab.node("both", Role.ALL)));
        assertThatIOException()
                .isThrownBy(() -> raw("/v1/new").ask(calls, door.address(), Map.of(), PATIENCE))
                .withMessageContaining("404");
        assertThat(answered).isEmpty();
    }
}
