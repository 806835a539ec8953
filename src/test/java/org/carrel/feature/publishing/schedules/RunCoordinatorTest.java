package org.carrel.feature.publishing.schedules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.FakePublishing.GUID;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunHistory;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakePublishing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a report that is due every minute on three gateways. Each test starts one second before the first run.
class RunCoordinatorTest {
    private static final Recurrence EVERY_MINUTE = new Recurrence(Recurrence.Frequency.MINUTES, 1, List.of(), "UTC");
    private static final RunParameters NORTH = RunParameters.parse(Map.of("region", "north"));

    private final ScheduleFixture cluster = new ScheduleFixture(3);
    private final ScheduleFixture.Machine first = cluster.machines.get(0);
    private final ScheduleFixture.Machine second = cluster.machines.get(1);
    private final ScheduleFixture.Machine third = cluster.machines.get(2);

    @BeforeEach
    void schedule() throws Exception {
        first.schedules.set(cluster.publishing.app, EVERY_MINUTE, RunParameters.NONE);
        cluster.replicate();
        cluster.clock.advance(Duration.ofSeconds(58));
        cluster.pass(1);
    }

    private void assertEachRanOnce(int count) {
        assertThat(cluster.executions).hasSize(count).doesNotHaveDuplicates();
        assertThat(cluster.reported).hasSize(count).allMatch(Run::succeeded);
    }

    private void limit(Duration minInterval, int perPublisher) {
        cluster.limits = new ScheduleLimits(minInterval, Duration.ofSeconds(10), perPublisher);
        cluster.machines.forEach(ScheduleFixture.Machine::restart);
    }

    @Test
    void a_restart_at_any_moment_neither_loses_nor_repeats_a_run() throws Exception {
        for (int i = 0; i < 30; i++) {
            cluster.pass(1);
            first.restart();
        }
        assertEachRanOnce(1);
    }

    @Test
    void a_run_waits_for_a_node_that_is_briefly_unreachable() throws Exception {
        cluster.pass(2);
        first.isUp = false;
        cluster.pass(20);
        first.isUp = true;
        cluster.replicate();
        cluster.pass(20);
        assertEachRanOnce(1);
    }

    @Test
    void a_lost_response_does_not_start_the_run_elsewhere() throws Exception {
        first.losesStartResponse = true;
        cluster.pass(50);
        assertEachRanOnce(1);
    }

    @Test
    void a_gateway_that_lacks_the_claim_finds_the_existing_job() throws Exception {
        second.replicates = false;
        first.isDraining = true;
        cluster.pass(2);
        first.isDraining = false;
        cluster.pass(30);
        assertThat(second.runs()).singleElement().matches(Run::succeeded);
        assertThat(cluster.executions).hasSize(1);
    }

    @Test
    void another_gateway_records_the_result_when_the_first_one_dies() throws Exception {
        first.isDraining = true;
        cluster.pass(2);
        first.isUp = false;
        cluster.pass(10);
        assertEachRanOnce(1);
    }

    @Test
    void a_run_starts_again_when_its_node_dies() throws Exception {
        cluster.pass(2);
        first.isUp = false;
        cluster.pass(45);
        assertThat(cluster.reported)
                .singleElement()
                .matches(Run::succeeded)
                .extracting(run -> run.claim().node())
                .isEqualTo(Optional.of(second.name));
    }

    @Test
    void a_run_that_loses_two_nodes_fails() throws Exception {
        cluster.pass(2);
        first.isUp = false;
        cluster.pass(33);
        second.isUp = false;
        cluster.pass(33);
        assertThat(firstError()).contains("interrupted twice");
    }

    @Test
    void an_older_gateway_and_a_full_disk_only_delay_a_run() throws Exception {
        first.isOlderVersion = true;
        second.disk.setFull(true);
        cluster.pass(30);
        second.disk.setFull(false);
        assertEachRanOnce(1);
    }

    @Test
    void a_refused_run_goes_to_the_next_node() throws Exception {
        first.refusal = Optional.of("R is missing");
        cluster.pass(10);
        assertEachRanOnce(1);
    }

    @Test
    void a_run_that_all_nodes_refuse_fails_with_the_reason() throws Exception {
        cluster.machines.forEach(it -> it.refusal = Optional.of("R is missing"));
        cluster.pass(2);
        assertThat(firstError()).endsWith("R is missing");
    }

    @Test
    void a_run_without_a_node_waits_and_then_fails() throws Exception {
        cluster.machines.forEach(it -> it.isDraining = true);
        cluster.pass(170);
        assertThat(cluster.reported).isEmpty();
        cluster.pass(20);
        assertThat(firstError()).startsWith("no server was available");
    }

    @Test
    void a_job_that_never_ends_is_stopped() throws Exception {
        limit(Duration.ofMinutes(1), 1);
        cluster.runTime = Duration.ofDays(1);
        cluster.pass(205);
        assertThat(firstError()).contains("time limit");
        assertThat(first.runsById.values()).anyMatch(it -> !it.succeeded());
    }

    @Test
    void only_one_run_follows_downtime() throws Exception {
        cluster.clock.advance(Duration.ofDays(3).plusSeconds(10));
        cluster.pass(40);
        assertEachRanOnce(1);
    }

    @Test
    void only_one_run_follows_a_long_run() throws Exception {
        cluster.runTime = Duration.ofSeconds(130);
        cluster.pass(125);
        assertThat(cluster.executions).hasSize(1);
        cluster.runTime = Duration.ofSeconds(5);
        cluster.pass(40);
        assertEachRanOnce(2);
    }

    @Test
    void gateways_that_claim_together_or_have_a_slow_clock_cause_no_second_run() throws Exception {
        second.skew = RunCoordinator.TURN;
        third.skew = Duration.ofSeconds(-90);
        cluster.pass(150);
        assertEachRanOnce(3);
    }

    @Test
    void a_clock_that_was_far_ahead_neither_blocks_runs_nor_keeps_its_output_live() throws Exception {
        first.skew = Duration.ofDays(365);
        cluster.pass(3);
        first.skew = Duration.ZERO;
        cluster.pass(70);
        assertThat(third.schedules.runs().of(GUID).latestOutput(101).map(Run::due))
                .contains(FakeAgent.NOW.plusSeconds(120));
    }

    @Test
    void both_parts_of_a_partitioned_cluster_run_and_one_result_is_kept() throws Exception {
        third.isCutOff = true;
        cluster.pass(10);
        third.isCutOff = false;
        cluster.pass(2);
        assertThat(cluster.executions).hasSize(2);
        assertThat(third.runs()).hasSize(1).isEqualTo(first.runs());
    }

    @Test
    void nothing_runs_until_an_owner_is_enabled() throws Exception {
        cluster.isOwnerEnabled = false;
        cluster.pass(70);
        assertEachRanOnce(0);
        cluster.isOwnerEnabled = true;
        cluster.pass(30);
        assertEachRanOnce(1);
    }

    @Test
    void deleting_the_app_stops_its_job_and_its_schedule() throws Exception {
        cluster.pass(2);
        cluster.publishing.deleted = true;
        cluster.pass(90);
        assertThat(cluster.executions).hasSize(1);
        assertThat(first.runsById.values()).singleElement().matches(it -> !it.succeeded());
    }

    @Test
    void a_removed_schedule_does_not_run() throws Exception {
        third.schedules.remove(cluster.publishing.app);
        cluster.replicate();
        cluster.pass(30);
        assertEachRanOnce(0);
        assertThat(first.schedules.isInUse(GUID)).isFalse();
    }

    @Test
    void the_minimum_interval_applies_to_existing_and_new_schedules() throws Exception {
        limit(Duration.ofMinutes(2), 1);
        cluster.pass(150);
        assertEachRanOnce(1);
        assertThatThrownBy(() -> first.schedules.set(cluster.publishing.app, EVERY_MINUTE, RunParameters.NONE))
                .hasMessageContaining("at least 2 minutes");
    }

    @Test
    void a_publisher_cannot_exceed_the_number_of_schedules() throws Exception {
        limit(Duration.ofMinutes(1), 1);
        first.schedules
                .records()
                .plain()
                .update("another", _ -> first.schedules.records().of(GUID));
        first.schedules.remove(cluster.publishing.app);
        assertThatThrownBy(() -> first.schedules.set(cluster.publishing.app, EVERY_MINUTE, RunParameters.NONE))
                .hasMessageContaining("limit of 1");
    }

    @Test
    void an_administrator_can_turn_all_runs_off() throws Exception {
        limit(Duration.ofMinutes(1), 0);
        cluster.pass(30);
        assertEachRanOnce(0);
        assertThatThrownBy(() -> first.schedules.runNow(
                        cluster.publishing.app, new UserId("ada"), RunParameters.NONE, first.name))
                .hasMessageContaining("turned schedules off");
    }

    @Test
    void an_interactive_app_cannot_be_scheduled() {
        assertThatThrownBy(() -> first.schedules.set(new FakePublishing().app, EVERY_MINUTE, RunParameters.NONE))
                .hasMessageContaining("document or script");
    }

    @Test
    void many_failures_do_not_remove_the_last_good_output() throws Exception {
        cluster.pass(10);
        cluster.machines.forEach(it -> it.refusal = Optional.of("R is missing"));
        for (int i = 0; i < RunHistory.RUNS_KEPT + 2; i++) {
            cluster.clock.advance(Duration.ofMinutes(1));
            first.coordinator.advance();
        }
        assertThat(first.runs()).hasSize(RunHistory.RUNS_KEPT + 1).last().matches(Run::succeeded);
    }

    @Test
    void a_queued_run_is_stopped_when_its_owners_are_disabled() throws Exception {
        first.phase = RunExecutor.Phase.QUEUED;
        cluster.pass(2);
        cluster.isOwnerEnabled = false;
        cluster.pass(10);
        assertThat(firstError()).contains("owners of the app are disabled");
    }

    @Test
    void a_started_run_continues_when_its_owners_are_disabled() throws Exception {
        cluster.pass(2);
        cluster.isOwnerEnabled = false;
        cluster.pass(10);
        assertEachRanOnce(1);
    }

    @Test
    void copying_the_output_does_not_count_toward_the_time_limit() throws Exception {
        limit(Duration.ofMinutes(1), 1);
        first.phase = RunExecutor.Phase.COPYING;
        cluster.runTime = Duration.ofSeconds(230);
        cluster.pass(235);
        assertThat(cluster.reported).singleElement().matches(Run::succeeded);
    }

    @Test
    void a_stopped_run_does_not_start_again_when_its_node_dies() throws Exception {
        cluster.pass(2);
        first.isUp = false;
        // The second gateway takes over before it receives this record.
        third.schedules.runs().stop(GUID, third.runs().getFirst(), Message.plain("no longer wanted"));
        cluster.pass(45);
        assertThat(cluster.executions).hasSize(1);
        assertThat(firstError()).isEqualTo("no longer wanted");
    }

    private String firstError() {
        return cluster.reported.getFirst().result().flatMap(RunResult::error).orElseThrow();
    }

    @Test
    void a_schedule_with_parameters_is_hidden_from_older_gateways_and_can_be_removed() throws Exception {

        third.schedules.set(cluster.publishing.app, EVERY_MINUTE, NORTH);
        cluster.replicate();
        first.restart();
        cluster.pass(20);
        assertThat(first.schedules.records().plain().get(GUID).orElseThrow().recurrence())
                .isEmpty();
        second.schedules.remove(cluster.publishing.app);
        cluster.pass(60);
        assertThat(cluster.parameters).containsExactly(NORTH.json());
        assertThat(first.schedules.parameters(GUID)).isEqualTo(RunParameters.NONE);
    }

    @Test
    void a_run_whose_parameters_an_older_node_has_dropped_fails_instead_of_running() throws Exception {
        Run run = first.schedules.runNow(cluster.publishing.app, new UserId("ada"), NORTH, first.name);
        Run stripped = Json.readResponse(((ObjectNode) Json.tree(run)).putNull("parameters"), Run.class);
        assertThat(new RunHistory(List.of(stripped))
                        .merged(new RunHistory(List.of(run)))
                        .runs())
                .containsExactly(run);
        first.isUp = false;
        second.schedules.runs().save(GUID, stripped);
        second.schedules.remove(cluster.publishing.app);
        cluster.pass(40);
        assertThat(cluster.executions).isEmpty();
        assertThat(cluster.reported
                        .getFirst()
                        .result()
                        .flatMap(RunResult::error)
                        .orElseThrow())
                .contains("cannot pass on the parameters");
    }

    @Test
    void a_run_with_parameters_can_be_stopped() throws Exception {
        Run run = first.schedules.runNow(cluster.publishing.app, new UserId("ada"), NORTH, first.name);
        first.schedules.runs().stop(GUID, run, RunResult.CANCELED);
        cluster.pass(1);
        assertThat(cluster.reported.getFirst().result().flatMap(RunResult::error))
                .contains(RunResult.CANCELED.text());
    }
}
