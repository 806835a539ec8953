package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.support.Await;
import org.carrel.support.FakePools;
import org.junit.jupiter.api.Test;

class MachineGateTest {
    private static final UserId ADA = new UserId("ada");
    private static final ProxyRules RULES = new ProxyRules(
            ProxyRules.Prefix.STRIP,
            ProxyRules.Host.PUBLIC,
            Optional.empty(),
            Set.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    @Test
    void a_slow_manager_is_asked_once_for_all_who_come_meanwhile() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.empty());
        SessionId nowhere = MachinePath.of("i-0dead", ADA).session();
        List<Thread> callers = new ArrayList<>();
        try (MachineGate gate = MachineGate.open(_ -> new Verdict.Absent(), pools, RULES)) {
            ask(gate, nowhere);
            pools.asked.set(0);
            synchronized (pools) { // it answers nobody meanwhile
                for (int i = 0; i < 50; i++) callers.add(Thread.ofVirtual().start(() -> ask(gate, nowhere)));
                Await.until(
                        "all wait",
                        Duration.ofMinutes(1),
                        () -> callers.stream().allMatch(MachineGateTest::waits));
            }
            for (Thread caller : callers)
                assertThat(caller.join(Duration.ofMinutes(1))).isTrue();
        }
        assertThat(pools.asked.get())
                .as("for the first, and for those behind it")
                .isBetween(1, 2);
    }

    @Test
    void when_a_manager_begins_anew_nobody_is_cut_off_from_a_machine_that_was_theirs() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:8787")));
        AccessRequest ada = request(given(pools));
        try (MachineGate gate = MachineGate.open(_ -> new Verdict.Absent(), pools, RULES)) {
            Lease lease = ((Verdict.Open) gate.admit(ada)).lease();
            for (int unheard : List.of(1_000, 1)) {
                pools.unheard.set(unheard);
                assertThat(gate.admit(ada)).isInstanceOf(Verdict.Open.class);
                assertThat(lease.stillAllowed()).isTrue();
            }
            pools.unheard.set(0);
            pools.giveBack("rstudio", ADA);
            assertThat(gate.admit(ada)).isInstanceOf(Verdict.Absent.class);
            assertThat(lease.stillAllowed()).isFalse();
        }
    }

    @Test
    void whose_machine_still_boots_waits_at_its_address_and_nobody_else_does() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:8787")));
        pools.booting = true;
        String machine = given(pools);
        try (MachineGate gate = MachineGate.open(_ -> new Verdict.Absent(), pools, RULES, Duration.ZERO)) {
            assertThat(gate.admit(request(machine))).isInstanceOf(Verdict.Booting.class);
            assertThat(gate.isOf(MachinePath.of(machine, ADA).session(), ADA))
                    .as("so that the hand-over leads there")
                    .isTrue();
            assertThat(gate.isOf(MachinePath.of(machine, ADA).session(), new UserId("ben")))
                    .isFalse();
            pools.booting = false;
            assertThat(gate.admit(request(machine))).isInstanceOf(Verdict.Open.class);
        }
    }

    @Test
    void a_silent_manager_of_other_pools_keeps_nobody_from_their_machine() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:8787")));
        AccessRequest ada = request(given(pools));
        pools.others = List.of(new NodeName("n2"));
        try (MachineGate gate = MachineGate.open(_ -> new Verdict.Absent(), pools, RULES)) {
            Lease lease = ((Verdict.Open) gate.admit(ada)).lease();
            assertThat(gate.admit(request("i-0dead")))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            unknown -> assertThat(unknown.toString()).contains("n2"));
            pools.silent = true;
            assertThat(gate.admit(ada)).as("for a while").isInstanceOf(Verdict.Open.class);
            assertThat(lease.stillAllowed()).isTrue();
        }
    }

    /// ada's
    private static String given(FakePools pools) throws IOException {
        return pools.want("rstudio", ADA) instanceof Wanted.Given(var place)
                ? place.machine().orElseThrow().id()
                : "none";
    }

    private static AccessRequest request(String machine) {
        Principal ada = new Principal(ADA, Set.of(), Set.of(Scope.USE));
        return new AccessRequest(MachinePath.of(machine, ADA).session(), ada, AccessRequest.Traffic.HTTP);
    }

    private static boolean waits(Thread caller) {
        return caller.getState() != Thread.State.NEW && caller.getState() != Thread.State.RUNNABLE;
    }

    private static void ask(MachineGate gate, SessionId machine) {
        try {
            gate.isOf(machine, ADA);
        } catch (InterruptedException nobodyDoes) {
            Thread.currentThread().interrupt();
        }
    }
}
