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
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode.State;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakePools;
import org.carrel.support.Members;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PoolsOfAllTest {
    private static final UserId ADA = new UserId("ada");
    private static final Metadata MANAGES = new Metadata(Map.of("manages.lab", "yes"));

    private final FakeAgent members = new FakeAgent(0);
    private final FakePools two = new FakePools("lab", 1, 2, Optional.empty());
    private final FakePools three = new FakePools("lab", 1, 2, Optional.empty());
    private final Pools all = new PoolsOfAll(members, managing(Map.of("n2", two, "n3", three)));

    private static Nodes managing(Map<String, Pools> pools) {
        return name -> new FakeNode() {
            @Override
            public Pools pools() throws IOException {
                return Optional.ofNullable(pools.get(name.value())).orElseThrow(() -> new IOException("none"));
            }
        };
    }

    private static boolean has(FakePools pools) throws IOException {
        return pools.all().pools().getFirst().slots().stream()
                .anyMatch(place -> place.state().word().equals("assigned"));
    }

    @Test
    void everybody_asks_the_first_manager_that_answers() throws Exception {
        members.sees(Members.node(3, State.UP, 1, MANAGES));
        members.sees(Members.node(2, State.UP, 1, MANAGES));
        assertThat(all.want("lab", ADA)).isInstanceOf(Wanted.Given.class);
        assertThat(has(two)).isTrue();
        assertThat(has(three)).isFalse();
        two.silent = true;
        assertThat(all.all()).isEqualTo(three.all());
        assertThat(all.want("lab", ADA)).isInstanceOf(Wanted.Given.class);
        three.silent = true;
        assertThat(catchThrowable(all::all)).isInstanceOf(IOException.class);
        assertThat(catchThrowable(() -> all.want("lab", ADA))).isInstanceOf(IOException.class);
    }

    @Test
    void one_that_is_silent_takes_nothing_from_the_pools_of_others() throws Exception {
        FakePools gpu = new FakePools("gpu", 1, 2, Optional.empty());
        Pools both = new PoolsOfAll(members, managing(Map.of("n2", gpu, "n3", three)));
        Metadata managesGpu = new Metadata(Map.of("manages.gpu", "yes"));
        members.sees(Members.node(2, State.UP, 1, managesGpu));
        members.sees(Members.node(3, State.UP, 1, MANAGES));
        assertThat(both.all().pools()).hasSize(2);
        gpu.silent = true;
        Pools.Heard heard = both.all();
        assertThat(heard.pools()).isEqualTo(three.all().pools());
        assertThat(heard.silent()).containsExactly(new NodeName("n2"));
        gpu.asked.set(0);
        members.sees(Members.node(2, State.UNREACHABLE, 1, managesGpu));
        assertThat(both.all()).isEqualTo(heard);
        assertThat(gpu.asked).as("nobody waits for it").hasValue(0);
    }

    @Test
    void a_manager_that_has_just_begun_does_not_hide_what_another_knows() throws Exception {
        members.sees(Members.node(2, State.UP, 1, MANAGES));
        members.sees(Members.node(3, State.UP, 1, MANAGES));
        two.unheard.set(9);
        assertThat(all.all()).isEqualTo(three.all());
    }

    @Test
    void who_is_known_to_be_silent_is_asked_last() throws Exception {
        members.sees(Members.node(2, State.UNREACHABLE, 1, MANAGES));
        members.sees(Members.node(3, State.UP, 1, MANAGES));
        all.want("lab", ADA);
        assertThat(has(three)).isTrue();
    }

    @Test
    void who_takes_a_pool_out_of_the_settings_is_told_that_its_machines_run_on() throws Exception {
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        Logger log = (Logger) LoggerFactory.getLogger(PoolsOfAll.class);
        log.addAppender(said);
        try {
            AtomicReference<Metadata> kept = new AtomicReference<>(MANAGES);
            for (int start = 0; start < 2; start++)
                PoolsOfAll.announce(List.of(), change -> kept.updateAndGet(it -> it.with(change)));
        } finally {
            log.detachAppender(said);
        }
        assertThat(said.list)
                .singleElement()
                .satisfies(event -> assertThat(event.getFormattedMessage()).contains("drain it", "pool=lab"));
    }

    @Test
    void a_pool_that_nobody_manages_is_no_pool() {
        assertThat(catchThrowable(() -> all.want("lab", ADA)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no pools are configured on any node");
        members.sees(Members.node(2, State.UP, 1, MANAGES));
        assertThat(catchThrowable(() -> all.want("lap", ADA)))
                .hasMessage("pool \"lap\" not found; available pools: lab");
    }
}
