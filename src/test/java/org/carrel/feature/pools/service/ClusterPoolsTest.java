package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakePools;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ClusterPoolsTest {
    private static final UserId ADA = new UserId("ada");
    private static final Metadata MANAGES = new Metadata(Map.of("manages.lab", "yes"));

    private final FakeAgent members = new FakeAgent(0);
    private final FakePools two = new FakePools("lab", 1, 2, Optional.empty());
    private final FakePools three = new FakePools("lab", 1, 2, Optional.empty());
    private final Pools all = new ClusterPools(members, managing(Map.of("n2", two, "n3", three)));

    private static Nodes managing(Map<String, Pools> pools) {
        return name -> new FakeNode() {
            @Override
            public Pools pools() throws IOException {
                return Optional.ofNullable(pools.get(name.value())).orElseThrow(() -> new IOException("none"));
            }
        };
    }

    private static boolean hasAssignedMachine(FakePools pools) throws IOException {
        return pools.all().pools().getFirst().slots().stream()
                .anyMatch(place -> place.state().word().equals("assigned"));
    }

    @Test
    void requests_go_to_the_first_manager_that_responds() throws Exception {
        members.putMember(TestMembers.node(3, State.UP, 1, MANAGES));
        members.putMember(TestMembers.node(2, State.UP, 1, MANAGES));
        assertThat(all.requestMachine("lab", ADA)).isInstanceOf(Wanted.Given.class);
        assertThat(hasAssignedMachine(two)).isTrue();
        assertThat(hasAssignedMachine(three)).isFalse();
        two.unreachable = true;
        assertThat(all.all()).isEqualTo(three.all());
        assertThat(all.requestMachine("lab", ADA)).isInstanceOf(Wanted.Given.class);
        three.unreachable = true;
        assertThat(catchThrowable(all::all)).isInstanceOf(IOException.class);
        assertThat(catchThrowable(() -> all.requestMachine("lab", ADA))).isInstanceOf(IOException.class);
    }

    @Test
    void an_unreachable_manager_does_not_affect_the_pools_of_other_managers() throws Exception {
        FakePools gpu = new FakePools("gpu", 1, 2, Optional.empty());
        Pools both = new ClusterPools(members, managing(Map.of("n2", gpu, "n3", three)));
        Metadata managesGpu = new Metadata(Map.of("manages.gpu", "yes"));
        members.putMember(TestMembers.node(2, State.UP, 1, managesGpu));
        members.putMember(TestMembers.node(3, State.UP, 1, MANAGES));
        assertThat(both.all().pools()).hasSize(2);
        gpu.unreachable = true;
        Pools.Listing result = both.all();
        assertThat(result.pools()).isEqualTo(three.all().pools());
        assertThat(result.unreachable()).containsExactly(new NodeName("n2"));
        gpu.listCalls.set(0);
        members.putMember(TestMembers.node(2, State.UNREACHABLE, 1, managesGpu));
        assertThat(both.all()).isEqualTo(result);
        assertThat(gpu.listCalls).as("nobody waits for it").hasValue(0);
    }

    @Test
    void a_newly_started_manager_does_not_hide_the_state_of_another_manager() throws Exception {
        members.putMember(TestMembers.node(2, State.UP, 1, MANAGES));
        members.putMember(TestMembers.node(3, State.UP, 1, MANAGES));
        two.incompleteListings.set(9);
        assertThat(all.all()).isEqualTo(three.all());
    }

    @Test
    void a_manager_known_to_be_unreachable_is_tried_last() throws Exception {
        members.putMember(TestMembers.node(2, State.UNREACHABLE, 1, MANAGES));
        members.putMember(TestMembers.node(3, State.UP, 1, MANAGES));
        all.requestMachine("lab", ADA);
        assertThat(hasAssignedMachine(three)).isTrue();
    }

    @Test
    void warns_once_that_the_machines_of_a_removed_pool_keep_running() throws Exception {
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger(ClusterPools.class);
        log.addAppender(appender);
        try {
            AtomicReference<Metadata> kept = new AtomicReference<>(MANAGES);
            for (int start = 0; start < 2; start++)
                ClusterPools.announce(List.of(), change -> kept.updateAndGet(it -> it.with(change)));
        } finally {
            log.detachAppender(appender);
        }
        assertThat(appender.list)
                .singleElement()
                .satisfies(event -> assertThat(event.getFormattedMessage()).contains("drain it", "pool=lab"));
    }

    @Test
    void rejects_a_pool_that_no_node_manages() {
        assertThat(catchThrowable(() -> all.requestMachine("lab", ADA)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no pools are configured on any node");
        members.putMember(TestMembers.node(2, State.UP, 1, MANAGES));
        assertThat(catchThrowable(() -> all.requestMachine("lap", ADA)))
                .hasMessage("pool \"lap\" not found; available pools: lab");
    }
}
