package org.carrel.launch.root;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.StarterClient;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.processes.SlurmProcess;

/// Runs Slurm commands through a privileged starter in this JVM. This class requires root.
public final class SlurmStarter implements SlurmRunner, AutoCloseable {
    private final Starter starter;
    private final StarterClient client;

    public SlurmStarter(Path directory, SystemAccountMapping accounts) throws IOException {
        Directories directories = Directories.below(directory, directory.resolve("run"))
                .withAccounts(accounts)
                .withSlurm(true);
        var control = LocalProcessControl.ofRoot(
                directories, FileOwner.self(), new Uids(directory.resolve("uids")), Cgroups.none());
        starter = Starter.listen(control, directory.resolve("lock"), directory.resolve("s"), FileOwner.self());
        client = new StarterClient(directory.resolve("s"));
    }

    /// Uses an ordinary account, as Carrel does. Slurm would hide nothing from root.
    @Override
    public Output run(SlurmCommand command) throws IOException, InterruptedException {
        List<String> argv = new ArrayList<>(Setpriv.dropTo(65_534));
        argv.addAll(command.argv("nobody"));
        return SlurmProcess.run(argv, "", command.environment(), 1 << 20);
    }

    @Override
    public Output runAs(UserId user, SlurmCommand command) throws IOException, LaunchException, InterruptedException {
        return client.runSlurm(user, command);
    }

    @Override
    public void close() throws IOException {
        client.close();
        starter.close();
    }
}
