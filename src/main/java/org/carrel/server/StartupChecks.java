package org.carrel.server;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.pam.PamService;
import org.carrel.config.PamSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.base.file.LockFile;
import org.carrel.base.file.WriteFault;
import org.carrel.gateway.restart.Listening;
import org.carrel.launch.process.ProcessLauncher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at what most often keeps Carrel from starting, before anything is written or started, so that the answer is
/// one sentence. What changes between this look and the start is still found then, only less kindly said.
public final class StartupChecks {
    private static final Logger log = LoggerFactory.getLogger(StartupChecks.class);
    /// of the agent, made at the first start
    private static final String LOCK = "lock";

    private static final Path FIRST_FREE_PORT = Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start");

    private StartupChecks() {}

    /// How the user of this command names another state directory and another address, as in `--state DIR`.
    public record Words(String anotherState, String anotherAddress) {}

    /// @param here sockets that are there already: their addresses are ours, and so is the state directory
    public static void look(Settings settings, Words words, List<Listening> here) throws IOException, StartException {
        Path state = Launchers.agentDirectory(settings);
        mayWrite(state, words);
        if (here.isEmpty()) nobodyElse(state, settings.stateDirectory(), words);
        for (Settings.Listen listen : settings.listen())
            if (here.stream().noneMatch(it -> it.isAt(socketAddress(listen)))) free(listen, words);
        settings.providers().forEach(StartupChecks::service);
        settings.pamService()
                .flatMap(ProcessLauncher::withoutPam)
                .ifPresent(why -> log.warn("cannot start sessions under users' Linux accounts cause=\"{}\"", why));
    }

    /// No reason not to start: others can sign in, and sessions may run.
    private static void service(ProviderSettings provider) {
        if (provider.way() instanceof PamSettings pam)
            PamService.of(pam)
                    .absence()
                    .ifPresent(why -> log.warn(
                            "sign-in through an identity provider is not working provider={} because=\"{}\"",
                            provider.id(),
                            why));
    }

    /// Of Carrel with users of its administrator's own.
    public static void users(Path file) throws StartException {
        if (!Files.exists(file))
            throw new StartException(
                    "the users file " + file + " does not exist. Create an empty file with `install -m 640 /dev/null "
                            + file + "`, start Carrel, and then add users with `carrel user add NAME`");
        if (!Files.isRegularFile(file)) throw new StartException("the users file " + file + " is not a regular file");
        if (!Files.isReadable(file))
            throw new StartException("the users file " + file + " is not readable by " + System.getProperty("user.name")
                    + "; change the file's owner or permissions");
    }

    /// A disk that takes nothing just now is no reason to leave its running sessions without a way to them.
    private static void mayWrite(Path directory, Words words) throws StartException {
        try {
            Files.createDirectories(directory);
            Files.delete(Files.createTempFile(directory, "may-write", null));
        } catch (IOException refused) {
            String why = WriteFault.reason(refused);
            if (WriteFault.isOfDisk(refused) && Files.exists(directory.resolve(LOCK)))
                log.warn(
                        "the state directory is not writable directory={} because=\"{}\" next=\"free some disk"
                                + " space; until then, running sessions keep working but new sessions cannot start\"",
                        directory,
                        why);
            else
                throw new StartException(
                        "could not write to " + directory + " as user " + System.getProperty("user.name") + " ("
                                + refused.getClass().getSimpleName() + ": " + why
                                + "). Free some disk space, change the directory's owner, or choose another directory with "
                                + words.anotherState());
        }
    }

    private static void nobodyElse(Path agent, Path state, Words words) throws IOException, StartException {
        if (isInUse(agent))
            throw new StartException("Carrel is already running with the state directory " + state
                    + ". To restart it without disconnecting users, run `systemctl reload"
                    + " carrel`. If Carrel is not a systemd service, run `carrel upgrade`"
                    + " instead. To run a second Carrel, choose another directory with " + words.anotherState());
    }

    /// @param agent directory of the agent's own files
    public static boolean isInUse(Path agent) throws IOException {
        if (!Files.exists(agent.resolve(LOCK))) return false;
        Optional<FileChannel> lock = LockFile.take(agent.resolve(LOCK));
        if (lock.isPresent()) lock.get().close();
        return lock.isEmpty();
    }

    private static void free(Settings.Listen listen, Words words) throws IOException, StartException {
        if (listen.port() == 0) return;
        // bound but never listening: a client that came just now would be taken and then reset
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(socketAddress(listen));
        } catch (SocketException refused) {
            throw new StartException("could not listen on " + listen.host() + ":" + listen.port() + " ("
                    + refused.getMessage() + "). Find the process that uses the port with `ss -ltnp 'sport = :"
                    + listen.port() + "'`, or choose another port with " + words.anotherAddress());
        }
    }

    /// What must listen while this program is still root: ports that are for root alone, as far as they aren't here.
    /// @return `here` and these
    static List<Listening> forRoot(Settings settings, List<Listening> here) throws IOException {
        List<Listening> all = new ArrayList<>(here);
        if (!Privileges.isRoot()) return all;
        int free = firstFreePort();
        for (Settings.Listen listen : settings.listen()) {
            InetSocketAddress address = socketAddress(listen);
            if (listen.port() > 0 && listen.port() < free && here.stream().noneMatch(it -> it.isAt(address)))
                all.add(Listening.bind(address));
        }
        return all;
    }

    private static InetSocketAddress socketAddress(Settings.Listen listen) {
        return new InetSocketAddress(listen.address(), listen.port());
    }

    private static int firstFreePort() {
        // one read of many bytes: files of sysctl give nothing from the second read on, and readString begins with one
        // byte
        try (InputStream in = Files.newInputStream(FIRST_FREE_PORT)) {
            byte[] bytes = new byte[16];
            int count = Math.max(0, in.read(bytes));
            return Integer.parseInt(new String(bytes, 0, count, StandardCharsets.US_ASCII).trim());
        } catch (IOException | NumberFormatException unknown) {
            return 1024;
        }
    }
}
