package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.launch.protocol.SlurmCommand.Query;
import org.carrel.launch.protocol.StarterMessages;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.launch.root.accounts.SlurmAccounts;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the limits on what the privileged starter does with Slurm.
class SlurmCommandTest {
    private static final String JOB = "carrel-aaaaaaaaaaaaaaaa-0123456789ab";
    private static final Allocation ALLOCATION = new Allocation("short", "lab", "single", 30, 2, 600, "a100", 1);

    @Test
    void a_job_without_memory_does_not_request_the_whole_node() {
        assertThat(new SlurmCommand.Submit(JOB, ALLOCATION.withoutMemory(), "").argv("ada"))
                .noneMatch(argument -> argument.startsWith("--mem"));
    }

    @Test
    void every_command_survives_the_wire() throws Exception {
        List<SlurmCommand> commands = List.of(
                new SlurmCommand.Submit(JOB, ALLOCATION, "true"),
                new SlurmCommand.Cancel(JOB),
                new SlurmCommand.ListJobs(true, "ab"),
                new SlurmCommand.History(JOB, 3),
                Query.NODES);
        assertThat(commands).hasSameSizeAs(SlurmCommand.class.getPermittedSubclasses());
        for (SlurmCommand command : commands) {
            var request = new StarterMessages.Request.Slurm(new UserId("ada"), command);
            assertThat(StarterWire.readRequest(ByteBuffer.wrap(StarterWire.encodeRequest(request))))
                    .isEqualTo(request);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {":", "--uid=0", "a b", "a,b", "a\n", "/bin/sh"})
    void a_name_cannot_add_options(String name) {
        assertThatThrownBy(() -> new Allocation(name, "", "", 1, 1, 1, "", 0))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new SlurmCommand.ListJobs(true, name)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void cannot_cancel_the_other_jobs_of_a_user() {
        assertThatThrownBy(() -> new SlurmCommand.Cancel("thesis")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new SlurmCommand.Cancel(JOB + ",thesis")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void the_script_is_only_on_standard_input() {
        var submit = new SlurmCommand.Submit(JOB, ALLOCATION, "secret");
        assertThat(submit.argv("ada"))
                .contains(
                        "--no-requeue",
                        "--export=NONE",
                        "--output=/dev/null",
                        "--time=30",
                        "--mem=600M",
                        "--gres=gpu:a100:1");
        assertThat(submit.argv("ada") + " " + submit).doesNotContain("secret");
        assertThat(submit.input()).endsWith("\nsecret");
    }

    @ParameterizedTest
    @CsvSource({
        "root,outside the range",
        "daemon,outside the range",
        "nobody,outside the range",
        "no-such-user,no Linux account"
    })
    void runs_nothing_without_a_personal_account(String user, String message) {
        assertThatThrownBy(() -> accounts(true).authorize(new UserId(user), Query.QOS))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"slurm,/bin/bash,true,true", "munge,/usr/sbin/nologin,false,false", "ada,/bin/bash,false,true"})
    void recognizes_a_service_account_with_a_high_uid(String name, String shell, boolean isSlurm, boolean hasShell) {
        var account = new SystemAccounts.Account(name, 64_030, 64_030, Path.of("/"), shell);
        assertThat(SlurmAccounts.isSlurmAdministrator(account)).isEqualTo(isSlurm);
        assertThat(SlurmAccounts.hasLoginShell(account)).isEqualTo(hasShell);
    }

    @Test
    void a_node_without_the_slurm_engine_runs_no_command() {
        assertThatThrownBy(() -> accounts(false).authorize(new UserId("ada"), Query.QOS))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("node.engine: slurm");
    }

    @Test
    void the_row_marker_is_not_in_the_arguments_that_all_users_can_read() {
        var list = new SlurmCommand.ListJobs(false, "secret");
        assertThat(list.argv("ada")).noneMatch(argument -> argument.contains("secret"));
        assertThat(list.environment().get("SQUEUE_FORMAT2")).contains("|secret|");
    }

    @Test
    void too_much_output_is_an_error_instead_of_a_shorter_list() throws Exception {
        String text = "x".repeat(200_000);
        assertThat(SlurmProcess.run(List.of("cat"), text, Map.of(), text.length())
                        .text())
                .isEqualTo(text);
        assertThatThrownBy(() -> SlurmProcess.run(List.of("cat"), text, Map.of(), 1000))
                .hasMessageContaining("more than 1000 bytes");
    }

    private static SlurmAccounts accounts(boolean usesSlurm) {
        return new SlurmAccounts(
                Directories.below(Path.of("/state"), Path.of("/run"))
                        .withAccounts(new SystemAccountMapping(Map.of("*", "*")))
                        .withSlurm(usesSlurm),
                new FileOwner(69_999, 69_999));
    }
}
