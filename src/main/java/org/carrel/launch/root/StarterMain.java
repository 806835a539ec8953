package org.carrel.launch.root;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.base.LoopFailures;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UidRange;
import org.carrel.launch.protocol.StarterLoopReport;
import org.carrel.launch.protocol.StarterMessages.Configuration;
import org.carrel.launch.root.accounts.ExtraUids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.homes.UidsOnDisk;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.network.RserverSocketRelay;

/// The entry point of the privileged starter, a separate JVM that runs as root. The starter exits when its standard
/// input closes, so it does not outlive the parent Carrel process. Sessions keep running without the starter.
///
/// The parent writes one `Configuration` to the starter's standard input, and then drops root privileges. From then on
/// the parent is not trusted, so the starter ignores all further data on standard input.
public final class StarterMain {
    private StarterMain() {}

    static void main() {
        try (var _ = LoopFailures.openScope()) {
            serve();
        } catch (IllegalArgumentException refused) {
            fail(String.valueOf(refused.getMessage()));
        } catch (IOException failed) {
            fail(failed.toString());
        }
    }

    private static void fail(String reason) {
        System.out.println(StarterCommand.FAILED + reason);
        System.exit(1);
    }

    private static void serve() throws IOException {
        Optional<Configuration> received = StarterSettingsFile.read(System.getenv(), System.in);
        if (received.isEmpty()) return; // The parent sent no settings, because it did not need the starter.
        Configuration configuration = received.get();
        Directories directories = new Directories(
                path(configuration.sessions()),
                path(configuration.homes()),
                path(configuration.run()),
                path(configuration.engine()),
                new SystemAccountMapping(configuration.accounts()),
                Optional.of(configuration.pamService()).filter(service -> !service.isEmpty()),
                configuration.rservers(),
                configuration.usesSlurm(),
                configuration.hasPrivatePorts(),
                configuration.hasPrivateTmp(),
                Optional.of(configuration.extraUids())
                        .filter(range -> !range.isEmpty())
                        .map(UidRange::parse));
        ExtraUids.activate(directories);
        FileOwner gateway = new FileOwner(configuration.uid(), configuration.gid());
        Path uids = path(configuration.uids());
        Path socket = path(configuration.socket());
        for (Path directory : new Path[] {directories.sessions(), directories.run()}) {
            Files.createDirectories(directory);
            Directories.requireOnlyRootWrites(directory);
        }
        Directories.requireOnlyRootWrites(socket.resolve("..").normalize());
        LocalProcessControl processControl = LocalProcessControl.ofRoot(
                directories, gateway, UidsOnDisk.uidsFor(directories, uids), Cgroups.ofThisMachine());
        Path lock = directories.sessions().resolveSibling("starts.lock");
        List<RserverSocketRelay> relays = new ArrayList<>();
        Path code = lock.resolveSibling("starter-code")
                .resolve(socket.getFileName().toString().replace(".sock", ""));
        // A client of a relay cannot wake the starter.
        BooleanSupplier canWake = directories.rservers().isEmpty() ? StarterCodeCopy.prepare(code) : () -> false;
        try (Starter starter = Starter.listen(processControl, lock, socket, gateway);
                PasswdFileWatcher _ = PasswdFileWatcher.open(processControl)) {
            starter.allowSleepIf(canWake);
            for (String server : directories.rservers())
                relays.add(RserverSocketRelay.listen(directories.run(), server, gateway));
            System.out.println(StarterCommand.LISTENING);
            LoopFailures failures = LoopFailures.current();
            failures.follow(() -> System.out.println(StarterLoopReport.of(failures)));
            while (System.in.read() >= 0) {
                // Discard all further input and wait for the end of the stream.
            }
        } finally {
            for (RserverSocketRelay relay : relays) relay.close();
        }
    }

    private static Path path(String given) {
        return Path.of(given).toAbsolutePath().normalize();
    }
}
