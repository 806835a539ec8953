package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.AccountRule;
import org.carrel.launch.process.StarterWords.Setting;

/// The program of the privileged starter: a JVM of its own, started by root, ended by the end of its standard input, so
/// that it doesn't outlive the one who started it. Sessions go on without it.
///
/// Its standard input begins with a `Setting`; what stands behind it isn't read as anything, since who writes there has
/// given up root.
public final class StarterMain {
    private StarterMain() {}

    static void main() {
        try {
            serve();
        } catch (IllegalArgumentException refused) {
            fail(String.valueOf(refused.getMessage()));
        } catch (IOException failed) {
            fail(failed.toString());
        }
    }

    private static void fail(String why) {
        System.out.println(StarterProcess.FAILED + why);
        System.exit(1);
    }

    private static void serve() throws IOException {
        Optional<Setting> said = KeptSetting.read(System.getenv(), System.in);
        if (said.isEmpty()) return; // it was not needed
        Setting setting = said.get();
        Directories directories = new Directories(
                path(setting.boxes()),
                path(setting.homes()),
                path(setting.run()),
                path(setting.engine()),
                new AccountRule(setting.accounts()),
                Optional.of(setting.pamService()).filter(service -> !service.isEmpty()),
                setting.rservers());
        Path uids = path(setting.uids());
        Path socket = path(setting.socket());
        for (Path directory : new Path[] {directories.boxes(), directories.run()}) {
            Files.createDirectories(directory);
            Starter.requireOnlyRootWrites(directory);
        }
        Starter.requireOnlyRootWrites(socket.resolve("..").normalize());
        Path own = directories.boxes().resolveSibling("uids-copy");
        Optional<Path> copy = uids.startsWith(own.resolveSibling("")) ? Optional.empty() : Optional.of(own);
        LocalProcessControl hands = LocalProcessControl.ofRoot(
                directories, setting.gateway(), new Uids(uids, copy), Cgroups.ofThisMachine());
        Path lock = directories.boxes().resolveSibling("starts.lock");
        List<RserverGate> gates = new ArrayList<>();
        try (Starter _ = Starter.listen(hands, lock, socket, setting.gateway());
                NamesKeeper _ = NamesKeeper.open(hands)) {
            for (String server : directories.rservers())
                gates.add(RserverGate.listen(directories.run(), server, setting.gateway()));
            System.out.println(StarterProcess.LISTENING);
            while (System.in.read() >= 0) {
                // nothing is said here any more; only the end counts
            }
        } finally {
            for (RserverGate gate : gates) gate.close();
        }
    }

    private static Path path(String given) {
        return Path.of(given).toAbsolutePath().normalize();
    }
}
