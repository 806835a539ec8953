package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.support.AuthNode;
import org.carrel.support.FakePools;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountPoolsTest {
    private static final UserId ADA = new UserId("ada");
    private static final String POOL = "rstudio";

    @Test
    void a_namesake_gets_a_new_machine_and_keeps_it(@TempDir Path directory) throws Exception {
        // All machines of the fake pool are older than the accounts.
        AuthNode node = new AuthNode(directory, InstantSource.fixed(Instant.parse("2040-01-01T00:00:00Z")));
        Pools pools = new AccountPools(
                new FakePools(POOL, 1, 2, Optional.empty()), node.registry, node.store.map(AccountPools.TYPE));
        node.users.add(ADA, Optional.of(AuthNode.hash("x")), Set.of());
        pools.requestMachine(POOL, ADA);
        List<String> former = machinesOfAda(pools);
        assertThat(former).hasSize(1);

        node.users.remove(ADA);
        node.users.add(ADA, Optional.of(AuthNode.hash("y")), Set.of());
        assertThat(machinesOfAda(pools)).isEmpty();
        assertThat(pools.requestMachine(POOL, ADA)).isInstanceOf(Wanted.Waiting.class);
        assertThat(pools.requestMachine(POOL, ADA)).isInstanceOf(Wanted.Given.class);
        assertThat(pools.requestMachine(POOL, ADA)).isInstanceOf(Wanted.Given.class);
        assertThat(machinesOfAda(pools)).hasSize(1).doesNotContainAnyElementsOf(former);
    }

    private static List<String> machinesOfAda(Pools pools) throws Exception {
        return pools.all().pools().getFirst().slots().stream()
                .filter(place -> place.user().equals(Optional.of(ADA)))
                .flatMap(place -> place.machine().stream())
                .map(MachineDetails::id)
                .toList();
    }
}
