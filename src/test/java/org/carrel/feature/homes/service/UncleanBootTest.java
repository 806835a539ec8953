package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.domain.home.Lineage;
import org.carrel.feature.homes.service.HomeClusterFixture.Machine;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a home that lost data in a power cut does not overwrite the data in its replica.
@Needs(RSYNC)
class UncleanBootTest {
    private HomeClusterFixture lab;
    private Machine n1;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        lab = new HomeClusterFixture(root);
        n1 = lab.node(1);
        n1.writeInSession("thesis", "dear");
        lab.replicate(n1);
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    private void replicateWithoutFlush() throws Exception {
        n1.skipsFlush = true;
        n1.writeInSession("result", "42");
        lab.replicate(n1);
    }

    private void cutPowerAndEmpty(String file) throws Exception {
        n1 = n1.cutPower();
        Files.writeString(n1.home().resolve(file), "");
    }

    @Test
    void a_file_that_reached_the_replica_before_the_flush_survives() throws Exception {
        replicateWithoutFlush();
        cutPowerAndEmpty("result");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/result=", "result=42", "thesis=dear");
    }

    @Test
    void both_versions_are_kept_if_the_user_continues_while_the_replica_is_unreachable() throws Exception {
        replicateWithoutFlush();
        Machine holder = lab.replicaNode();
        lab.cutOff(holder);
        cutPowerAndEmpty("result");
        n1.writeInSession("new", "since");
        lab.settle();
        lab.reconnect(holder);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/result=42", "new=since", "result=", "thesis=dear");
    }

    @Test
    void a_home_that_was_used_after_the_boot_stays_the_home() throws Exception {
        replicateWithoutFlush();
        cutPowerAndEmpty("result");
        n1.writeInSession("new", "since");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/result=42", "new=since", "result=", "thesis=dear");
    }

    @Test
    void a_home_in_doubt_is_not_moved() throws Exception {
        replicateWithoutFlush();
        Machine holder = lab.replicaNode();
        lab.cutOff(holder);
        cutPowerAndEmpty("result");
        lab.settle();
        assertThat(lab.other(n1, holder).move(true).reason()).contains("is being compared with its replica");
    }

    @Test
    void a_record_covers_the_generations_between_two_flushes() {
        Lineage first = new Lineage("home", List.of()).next("a");
        Lineage flushed = first.next("a");
        Lineage sent = flushed.next("a");
        UnflushedHomes.Mark mark = new UnflushedHomes.Mark("boot", flushed, sent.next("a"));
        assertThat(mark.describes(sent)).isTrue();
        assertThat(mark.describes(first)).isFalse();
        assertThat(mark.describes(flushed.branch("b"))).isFalse();
    }

    @Test
    void a_file_that_was_being_saved_again_keeps_its_replicated_version() throws Exception {
        n1.startSession();
        lab.replicate(n1);
        cutPowerAndEmpty("thesis");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "thesis=");
    }

    @Test
    void a_power_cut_before_the_first_round_of_a_session_keeps_both_versions() throws Exception {
        n1.writeInSession("thesis", "changed");
        cutPowerAndEmpty("thesis");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "thesis=");
    }

    @Test
    void a_power_cut_during_a_change_outside_a_session_keeps_both_versions() throws Exception {
        try (var _ = n1.homes.use(ADA, true)) {
            cutPowerAndEmpty("thesis");
        }
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "thesis=");
    }

    @Test
    void a_session_that_starts_during_a_transfer_keeps_its_home_in_doubt() throws Exception {
        n1.writeInSession("result", "42");
        n1.beforeFlush = () -> n1.homes.recordStart(HomeClusterFixture.NOTEBOOK);
        lab.replicate(n1);
        cutPowerAndEmpty("thesis");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "result=42", "thesis=");
    }

    @Test
    void a_former_home_does_not_displace_its_replica_after_a_power_cut() throws Exception {
        Machine holder = lab.replicaNode();
        n1.startSession();
        lab.cutOff(n1);
        holder.replicas.restore(ADA);
        lab.reconnect(n1);
        n1.writeInSession("result", "42");
        lab.settle();
        cutPowerAndEmpty("result");
        lab.settle();
        lab.clock.advance(Duration.ofMinutes(20));
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/result=", "from n1/result=42", "thesis=dear");
    }

    @Test
    void a_power_cut_while_carrel_is_stopped_keeps_both_versions() throws Exception {
        n1.startSession();
        lab.replicate(n1);
        // The restarted node runs no round, so it has only the records that the stop left.
        n1 = n1.restart();
        cutPowerAndEmpty("thesis");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "thesis=");
    }

    @Test
    void a_regular_reboot_casts_no_doubt_on_a_home_in_use() throws Exception {
        n1.startSession();
        lab.replicate(n1);
        n1.writeInSession("thesis", "changed");
        n1 = n1.reboot();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=changed");
    }

    @Test
    void a_restart_of_carrel_casts_no_doubt_on_a_home() throws Exception {
        replicateWithoutFlush();
        n1.writeInSession("result", "43");
        n1 = n1.restart();
        lab.settle();
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("result=43", "thesis=dear");
    }

    @Test
    void a_home_that_was_idle_is_not_compared() throws Exception {
        n1 = n1.cutPower();
        Files.writeString(n1.home().resolve("thesis"), "changed");
        lab.settle();
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("thesis=changed");
    }
}
