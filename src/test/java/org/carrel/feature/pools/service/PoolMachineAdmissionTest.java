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
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.support.Await;
import org.carrel.support.FakePools;
import org.junit.jupiter.api.Test;

class PoolMachineAdmissionTest {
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
    void concurrent_requests_share_one_query_to_a_slow_pool_manager() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.empty());
        SessionId nowhere = MachinePath.of("i-0dead", ADA).session();
        List<Thread> callers = new ArrayList<>();
        try (PoolMachineAdmission gate = PoolMachineAdmission.open(_ -> new Verdict.Absent(), pools, RULES)) {
            checkOwner(gate, nowhere);
            pools.listCalls.set(0);
            synchronized (pools) { // The pool manager cannot respond while the test holds this lock.
                for (int i = 0; i < 50; i++) callers.add(Thread.ofVirtual().start(() -> checkOwner(gate, nowhere)));
                Await.until(
                        "all wait",
                        Duration.ofMinutes(1),
                        () -> callers.stream().allMatch(PoolMachineAdmissionTest::isWaiting));
            }
            for (Thread caller : callers)
                assertThat(caller.join(Duration.ofMinutes(1))).isTrue();
        }
        assertThat(pools.listCalls.get())
                .as("for the first, and for those behind it")
                .isBetween(1, 2);
    }

    @Test
    void users_keep_access_to_their_machines_while_the_pool_manager_restarts() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:8787")));
        AccessRequest ada = request(assignMachine(pools));
        try (PoolMachineAdmission gate = PoolMachineAdmission.open(_ -> new Verdict.Absent(), pools, RULES)) {
            Lease lease = ((Verdict.Open) gate.admit(ada)).lease();
            for (int unheard : List.of(1_000, 1)) {
                pools.incompleteListings.set(unheard);
                assertThat(gate.admit(ada)).isInstanceOf(Verdict.Open.class);
                assertThat(lease.stillAllowed()).isTrue();
            }
            pools.incompleteListings.set(0);
            pools.releaseMachine("rstudio", ADA);
            assertThat(gate.admit(ada)).isInstanceOf(Verdict.Absent.class);
            assertThat(lease.stillAllowed()).isFalse();
        }
    }

    @Test
    void only_the_owner_of_a_booting_machine_can_wait_at_its_address() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:8787")));
        pools.booting = true;
        String machine = assignMachine(pools);
        try (PoolMachineAdmission gate =
                new PoolMachineAdmission(_ -> new Verdict.Absent(), pools, RULES, Duration.ZERO)) {
            assertThat(gate.admit(request(machine))).isInstanceOf(Verdict.Booting.class);
            assertThat(gate.isAssignedTo(MachinePath.of(machine, ADA).session(), ADA))
                    .as("so that the hand-over leads there")
                    .isTrue();
            assertThat(gate.isAssignedTo(MachinePath.of(machine, ADA).session(), new UserId("ben")))
                    .isFalse();
            pools.booting = false;
            assertThat(gate.admit(request(machine))).isInstanceOf(Verdict.Open.class);
        }
    }

    @Test
    void an_unreachable_manager_of_other_pools_does_not_block_access() throws Exception {
        FakePools pools = new FakePools("rstudio", 1, 2, Optional.of(URI.create("http://127.0.0.1:8787")));
        AccessRequest ada = request(assignMachine(pools));
        pools.unreachableManagers = List.of(new NodeName("n2"));
        try (PoolMachineAdmission gate = PoolMachineAdmission.open(_ -> new Verdict.Absent(), pools, RULES)) {
            Lease lease = ((Verdict.Open) gate.admit(ada)).lease();
            assertThat(gate.admit(request("i-0dead")))
                    .isInstanceOfSatisfying(
                            Verdict.Unreachable.class,
                            unknown -> assertThat(unknown.toString()).contains("n2"));
            pools.unreachable = true;
            assertThat(gate.admit(ada)).as("for a while").isInstanceOf(Verdict.Open.class);
            assertThat(lease.stillAllowed()).isTrue();
        }
    }

    /// Assigns a machine to Ada and returns its ID.
    private static String assignMachine(FakePools pools) throws IOException {
        return pools.requestMachine("rstudio", ADA) instanceof Wanted.Given(var place)
                ? place.machine().orElseThrow().id()
                : "none";
    }

    private static AccessRequest request(String machine) {
        Principal ada = new Principal(ADA, Set.of(), Set.of(Scope.USE));
        return new AccessRequest(MachinePath.of(machine, ADA).session(), ada, AccessRequest.Traffic.HTTP);
    }

    private static boolean isWaiting(Thread caller) {
        return caller.getState() != Thread.State.NEW && caller.getState() != Thread.State.RUNNABLE;
    }

    private static void checkOwner(PoolMachineAdmission gate, SessionId machine) {
        try {
            gate.isAssignedTo(machine, ADA);
        } catch (InterruptedException nobodyDoes) {
            Thread.currentThread().interrupt();
        }
    }
}
