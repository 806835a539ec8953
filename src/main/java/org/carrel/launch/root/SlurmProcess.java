package org.carrel.launch.root;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.Threads;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.protocol.SlurmRunner.Output;
import org.carrel.launch.root.SystemAccounts.Account;

/// Runs one [SlurmCommand] as a child process.
public final class SlurmProcess {
    /// Enough for a queue of about 100,000 jobs.
    private static final int MAX_QUEUE_BYTES = 16 << 20;
    /// The starter has little memory.
    private static final int MAX_USER_BYTES = 2 << 20;
    private static final int MAX_ERROR_BYTES = 4096;

    private SlurmProcess() {}

    /// Runs a command with the account of this process.
    public static Output run(SlurmCommand command) throws IOException, InterruptedException {
        return run(
                command.argv(System.getProperty("user.name")), command.input(), command.environment(), MAX_QUEUE_BYTES);
    }

    /// @param account the result of [SlurmAccounts#authorize]
    static Output runAs(Account account, SlurmCommand command) throws IOException, InterruptedException {
        List<String> argv = new ArrayList<>(Spawn.dropTo(account.uid(), account.gid(), "--init-groups"));
        argv.addAll(command.argv(account.name()));
        Map<String, String> environment = new HashMap<>(command.environment());
        environment.putAll(
                Map.of("HOME", account.home().toString(), "USER", account.name(), "LOGNAME", account.name()));
        return run(argv, command.input(), environment, MAX_USER_BYTES);
    }

    static Output run(List<String> argv, String input, Map<String, String> environment, int maxBytes)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("timeout", "--kill-after=1", Long.toString(SlurmRunner.TIMEOUT.toSeconds() - 1)));
        command.addAll(argv);
        ProcessBuilder builder = SystemCommands.builder(command);
        builder.environment().putAll(environment);
        // Slurm prints times without a zone.
        builder.environment().put("TZ", "UTC");
        Process process = builder.start();
        try {
            Future<byte[]> output = read(process.getInputStream(), maxBytes + 1);
            Future<byte[]> errors = read(process.getErrorStream(), MAX_ERROR_BYTES);
            Threads.startDaemon("slurm-input", () -> write(process, input));
            if (!process.waitFor(SlurmRunner.TIMEOUT.plusSeconds(5)))
                throw new IOException("a Slurm command timed out");
            byte[] text = output.get(5, TimeUnit.SECONDS);
            if (text.length > maxBytes)
                throw new IOException("a Slurm command printed more than " + maxBytes + " bytes");
            return new Output(
                    process.exitValue(),
                    new String(text, StandardCharsets.UTF_8),
                    new String(errors.get(5, TimeUnit.SECONDS), StandardCharsets.UTF_8));
        } catch (ExecutionException | TimeoutException unread) {
            throw new IOException("could not read the output of a Slurm command", unread);
        } finally {
            process.toHandle().destroy();
        }
    }

    /// Uses a platform thread, because reading from a pipe can block all virtual threads.
    private static Future<byte[]> read(InputStream stream, int maxBytes) {
        FutureTask<byte[]> task = new FutureTask<>(() -> {
            try (stream) {
                byte[] first = stream.readNBytes(maxBytes);
                stream.transferTo(OutputStream.nullOutputStream());
                return first;
            }
        });
        Threads.startDaemon("slurm-output", task::run);
        return task;
    }

    private static void write(Process process, String input) {
        try (OutputStream stream = process.getOutputStream()) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // The command exited early, and its status and error output say why.
        }
    }
}
