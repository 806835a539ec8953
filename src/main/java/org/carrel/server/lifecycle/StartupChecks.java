package org.carrel.server.lifecycle;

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
import org.carrel.base.file.LockFile;
import org.carrel.base.file.WriteFault;
import org.carrel.config.PamSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.SettingsMapping;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects the most common causes of a failed startup in advance, so that Carrel can report each cause in one clear
/// message. If a problem arises after these checks, startup fails with a less helpful message.
public final class StartupChecks {
    private static final Logger log = LoggerFactory.getLogger(StartupChecks.class);
    /// The name of the agent's lock file. The agent creates the file when Carrel first runs.
    private static final String LOCK = "lock";

    private static final Path UNPRIVILEGED_PORT_START = Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start");

    private StartupChecks() {}

    /// The options that error messages suggest for choosing another state directory or address, such as `--state
    /// DIR`.
    public record OptionHints(String anotherState, String anotherAddress) {}

    /// Runs all checks.
    /// @param inherited the sockets received from the old process in a hot restart. That process still uses their
    ///     addresses and the state directory, so the checks do not report these as conflicts
    public static void run(Settings settings, OptionHints hints, List<ListeningSocket> inherited)
            throws IOException, StartException {
        Path state = StateDirectory.AGENT.in(settings);
        checkWritable(state, hints);
        if (inherited.isEmpty()) checkNotRunning(state, settings.stateDirectory(), hints);
        for (Settings.Listen listen : settings.http().listen())
            if (inherited.stream().noneMatch(it -> it.isBoundTo(SettingsMapping.socketAddress(listen))))
                checkPortFree(listen, hints);
        settings.signIn().providers().forEach(StartupChecks::checkPamService);
        settings.sessions()
                .pamService()
                .flatMap(ProcessLauncher::pamProblem)
                .ifPresent(
                        reason -> log.warn("cannot start sessions under users' Linux accounts cause=\"{}\"", reason));
    }

    /// Warns about a missing PAM service. This does not prevent startup, because other sign-in methods and sessions
    /// still work.
    private static void checkPamService(ProviderSettings provider) {
        if (provider.mechanism() instanceof PamSettings pam)
            new PamService(pam.service())
                    .missingFileProblem()
                    .ifPresent(reason -> log.warn(
                            "sign-in through an identity provider is not working provider={} reason=\"{}\"",
                            provider.id(),
                            reason));
    }

    /// Checks that the users file exists and is readable.
    public static void checkUsersFile(Path file) throws StartException {
        if (!Files.exists(file))
            throw new StartException(
                    "the users file " + file + " does not exist. Create an empty file with `install -m 640 /dev/null "
                            + file + "`, start Carrel, and then add users with `carrel user add NAME`");
        if (!Files.isRegularFile(file)) throw new StartException("the users file " + file + " is not a regular file");
        if (!Files.isReadable(file))
            throw new StartException("the users file " + file + " is not readable by " + System.getProperty("user.name")
                    + "; change the file's owner or permissions");
    }

    /// Checks that the directory is writable. A full or read-only disk causes only a warning, because Carrel must
    /// still start to keep the running sessions reachable.
    private static void checkWritable(Path directory, OptionHints hints) throws StartException {
        try {
            Files.createDirectories(directory);
            Files.delete(Files.createTempFile(directory, "may-write", null));
        } catch (IOException refused) {
            String reason = WriteFault.reason(refused);
            if (WriteFault.isDiskFault(refused) && Files.exists(directory.resolve(LOCK)))
                log.warn(
                        "the state directory is not writable directory={} reason=\"{}\" next=\"free some disk"
                                + " space; until then, running sessions keep working but new sessions cannot start\"",
                        directory,
                        reason);
            else
                throw new StartException(
                        "could not write to " + directory + " as user " + System.getProperty("user.name") + " ("
                                + refused.getClass().getSimpleName() + ": " + reason
                                + "). Free some disk space, change the directory's owner, or choose another directory with "
                                + hints.anotherState());
        }
    }

    private static void checkNotRunning(Path agent, Path state, OptionHints hints) throws IOException, StartException {
        if (isInUse(agent))
            throw new StartException("Carrel is already running with the state directory " + state
                    + ". To restart it without disconnecting users, run `systemctl reload"
                    + " carrel`. If Carrel is not a systemd service, run `carrel upgrade`"
                    + " instead. To run a second Carrel, choose another directory with " + hints.anotherState());
    }

    /// @param agent the agent's state directory
    public static boolean isInUse(Path agent) throws IOException {
        if (!Files.exists(agent.resolve(LOCK))) return false;
        Optional<FileChannel> lock = tryLock(agent);
        if (lock.isPresent()) lock.get().close();
        return lock.isEmpty();
    }

    /// Takes the lock that a running Carrel holds, or returns empty if Carrel is running.
    public static Optional<FileChannel> tryLock(Path agent) throws IOException {
        return LockFile.tryLock(agent.resolve(LOCK));
    }

    private static void checkPortFree(Settings.Listen listen, OptionHints hints) throws IOException, StartException {
        if (listen.port() == 0) return;
        // Bind without listening, because a client that connected now would be accepted and then reset.
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(SettingsMapping.socketAddress(listen));
        } catch (SocketException refused) {
            throw new StartException("could not listen on " + listen.host() + ":" + listen.port() + " ("
                    + refused.getMessage() + "). Find the process that uses the port with `ss -ltnp 'sport = :"
                    + listen.port() + "'`, or choose another port with " + hints.anotherAddress());
        }
    }

    /// Binds the privileged ports that were not inherited, while this process is still root.
    /// @return the sockets in `inherited`, followed by the newly bound sockets
    static List<ListeningSocket> bindPrivilegedPorts(Settings settings, List<ListeningSocket> inherited)
            throws IOException {
        List<ListeningSocket> all = new ArrayList<>(inherited);
        if (!Privileges.isRoot()) return all;
        int free = firstUnprivilegedPort();
        for (Settings.Listen listen : settings.http().listen()) {
            InetSocketAddress address = SettingsMapping.socketAddress(listen);
            if (listen.port() > 0 && listen.port() < free && inherited.stream().noneMatch(it -> it.isBoundTo(address)))
                all.add(ListeningSocket.bind(address));
        }
        return all;
    }

    private static int firstUnprivilegedPort() {
        // Use a single read. Sysctl files return nothing on a second read, and readString starts by reading one byte.
        try (InputStream in = Files.newInputStream(UNPRIVILEGED_PORT_START)) {
            byte[] bytes = new byte[16];
            int count = Math.max(0, in.read(bytes));
            return Integer.parseInt(new String(bytes, 0, count, StandardCharsets.US_ASCII).trim());
        } catch (IOException | NumberFormatException unknown) {
            return 1024;
        }
    }
}
