package org.carrel.launch.root.processes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.protocol.SlurmRunner.Output;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.SystemAccounts.Account;

/// Runs one [SlurmCommand] as a child process.
public final class SlurmProcess {
    /// Enough for a queue of about 100,000 jobs.
    private static final int MAX_QUEUE_BYTES = 16 << 20;
    /// The starter has little memory.
    private static final int MAX_USER_BYTES = 2 << 20;

    private SlurmProcess() {}

    /// Runs a command with the account of this process.
    public static Output run(SlurmCommand command) throws IOException, InterruptedException {
        return run(
                command.argv(System.getProperty("user.name")), command.input(), command.environment(), MAX_QUEUE_BYTES);
    }

    /// @param account the result of `SlurmAccounts.authorize`
    public static Output runAs(Account account, SlurmCommand command) throws IOException, InterruptedException {
        List<String> argv = new ArrayList<>(Setpriv.dropTo(account.uid(), account.gid(), "--init-groups"));
        argv.addAll(command.argv(account.name()));
        Map<String, String> environment = new HashMap<>(command.environment());
        environment.putAll(
                Map.of("HOME", account.home().toString(), "USER", account.name(), "LOGNAME", account.name()));
        return run(argv, command.input(), environment, MAX_USER_BYTES);
    }

    public static Output run(List<String> argv, String input, Map<String, String> environment, int maxBytes)
            throws IOException, InterruptedException {
        // Only timeout(1) can end the command after this process has been killed.
        List<String> command = new ArrayList<>(
                List.of("timeout", "--kill-after=1", Long.toString(SlurmRunner.TIMEOUT.toSeconds() - 1)));
        command.addAll(argv);
        ChildProgram.Result result = ChildProgram.isolated(command)
                .named("a Slurm command")
                .environment(all -> all.putAll(environment))
                // Slurm prints times without a zone.
                .variable("TZ", "UTC")
                .input(input)
                .maxOutputBytes(maxBytes)
                .run(SlurmRunner.TIMEOUT.plusSeconds(5));
        if (result.isTruncated()) throw new IOException("a Slurm command printed more than " + maxBytes + " bytes");
        return new Output(result.status(), result.output(), result.errors());
    }
}
