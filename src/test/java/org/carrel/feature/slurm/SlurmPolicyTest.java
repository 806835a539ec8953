package org.carrel.feature.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.SlurmCommand.Query;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the rules of clusters that differ from the test cluster.
class SlurmPolicyTest {
    private final FakeSlurm slurm = new FakeSlurm();

    @ParameterizedTest
    @CsvSource({
        "short|4|1|(null) long|4|4000|(null), partition=short, false",
        "short|4|1|(null) long|4|4000|(null), partition=long, true",
        "short|4|1|gpu:2 short|4|4000|(null), cpu=1, true",
        "short|4|1|gpu:2 short|4|4000|(null), gpus=1, false",
        "short|4|1|(null), partition=long, false",
        "short|0|0|(null), partition=short, true"
    })
    void requests_memory_unless_all_suitable_nodes_report_one_megabyte(String nodes, String options, boolean hasMemory)
            throws Exception {
        slurm.overrides.put(Query.NODES, nodes.replace(' ', '\n'));
        TestSlurmJob job = new TestSlurmJob("user1", options);
        try (PolicyCache cache = new PolicyCache(slurm, new TestClock())) {
            assertThat(cache.request(job.user, SlurmOptions.allocation(job.app, Purpose.INTERACTIVE))
                                    .memoryMib()
                            > 0)
                    .isEqualTo(hasMemory);
        }
    }

    @Test
    void a_cluster_without_accounting_has_only_the_limits_of_its_partitions() throws Exception {
        slurm.overrides.put(Query.CONFIGURATION, "AccountingStorageEnforce = none");
        assertThat(refusal("stranger", "account=any")).isEmpty();
        assertThat(refusal("stranger", "hours=3")).contains(SlurmMessages.TOO_LONG.text());
    }

    @Test
    void a_submit_plugin_may_choose_any_partition() throws Exception {
        slurm.overrides.put(Query.CONFIGURATION, "JobSubmitPlugins = lua");
        assertThat(refusal("user1", "hours=3")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"test|course|lab\ntest|lab|root", ""})
    void an_account_that_may_be_a_permitted_subaccount_is_allowed(String accounts) throws Exception {
        slurm.overrides.put(Query.ACCOUNTS, accounts);
        assertThat(refusal("user4", "partition=long")).isEmpty();
    }

    @Test
    void a_qos_overrides_the_association_and_may_override_the_partition() throws Exception {
        slurm.overrides.put(
                Query.ASSOCIATIONS, "test|lab|short|normal,big|01:00:00|cpu=1,mem=1.50G\nother|lab||normal||");
        slurm.overrides.put(Query.QOS, "normal||||\nbig|DenyOnLimit,PartitionTimeLimit|1-00:00:00|cpu=4|gres/gpu=1");
        assertThat(refusal("user1", "qos=big hours=24 cpu=4 gpus=1 mib=1436")).isEmpty();
        for (String options : List.of("qos=normal cpu=2", "qos=big gpus=2", "qos=big mib=1437"))
            assertThat(refusal("user1", options)).contains(SlurmMessages.OVER_LIMIT.text());
        assertThat(refusal("user1", "qos=normal hours=2")).contains(SlurmMessages.TOO_LONG.text());
        assertThat(refusal("user1", "partition=long")).contains(SlurmMessages.NO_ACCOUNT.text());
    }

    @Test
    void the_percentages_of_a_relative_qos_are_not_amounts() throws Exception {
        slurm.overrides.put(Query.ASSOCIATIONS, "test|lab||normal||cpu=1");
        slurm.overrides.put(Query.QOS, "normal|Relative|01:00:00|cpu=2|mem=50M");
        assertThat(refusal("user1", "cpu=4 mib=1000")).isEmpty();
        assertThat(refusal("user1", "hours=2")).contains(SlurmMessages.TOO_LONG.text());
    }

    @Test
    void slurm_decides_if_a_partition_has_no_visible_nodes() throws Exception {
        slurm.overrides.put(Query.NODES, "short|0|0|(null)");
        assertThat(refusal("user1", "gpus=1")).isEmpty();
    }

    @Test
    void counts_gpus_by_type() throws Exception {
        slurm.overrides.put(Query.NODES, "short|4|4000|gpu:2080:2(S:0,1),gpu:1g.5gb:1(S:1),shard:8");
        assertThat(refusal("user1", "gpus=3")).isEmpty();
        assertThat(refusal("user1", "gpus=2 gpu-type=2080")).isEmpty();
        assertThat(refusal("user1", "gpus=4")).contains(SlurmMessages.TOO_LARGE.text());
        assertThat(refusal("user1", "gpus=2 gpu-type=1g.5gb")).contains(SlurmMessages.TOO_LARGE.text());
    }

    @Test
    void the_limits_of_a_user_are_read_once_until_they_expire() throws Exception {
        TestClock clock = new TestClock();
        try (PolicyCache cache = new PolicyCache(slurm, clock)) {
            for (int round = 1; round <= 2; round++) {
                for (int i = 0; i < 50; i++)
                    assertThat(cache.of(new UserId("user1"))).isPresent();
                assertThat(slurm.commands).hasSize(round * Query.values().length);
                clock.advance(PolicyCache.LIFETIME.plusSeconds(1));
            }
        }
    }

    private Optional<String> refusal(String user, String options) throws Exception {
        TestSlurmJob job = new TestSlurmJob(user, options);
        return SlurmPolicy.read(query -> slurm.runAs(job.user, query).textOrThrow())
                .refusal(SlurmOptions.allocation(job.app, Purpose.INTERACTIVE))
                .map(Message::text);
    }
}
