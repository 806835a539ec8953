package org.carrel.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.ProgramVersion;
import org.carrel.config.Settings;
import org.carrel.domain.route.Addresses;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.agent.state.AgentSettings;
import org.carrel.session.agent.stop.SessionLogArchive;

/// Derives the configuration of the server's components from the settings.
public record SettingsMapping(Settings settings) {
    AgentSettings agent(ProcessLauncher launcher) {
        AgentSettings defaults = AgentSettings.of(
                settings.node().name(),
                ProgramVersion.current().toString(),
                StateDirectory.AGENT.in(settings),
                settings.storage().runDirectory(),
                settings.node().capacity(),
                settings.node()
                        .engine()
                        .map(engine -> "Sessions run on the engine " + engine + ", not on this machine.")
                        .orElseGet(launcher::isolation));
        return new AgentSettings(
                defaults.node(),
                defaults.version(),
                defaults.stateDirectory(),
                defaults.runDirectory(),
                defaults.capacity(),
                defaults.reservationTimeout(),
                defaults.endedRetention(),
                defaults.sampleInterval(),
                settings.http().limits().diskReserveBytes(),
                settings.http().limits().logBytes(),
                defaults.logCopies(),
                defaults.isolation(),
                settings.node().labels());
    }

    SessionLogArchive.Options endedLogs() {
        return new SessionLogArchive.Options(
                StateDirectory.SESSION_LOGS.in(settings),
                settings.sessions().sessionLogs().keep(),
                settings.sessions().sessionLogs().syslog() ? SessionLogArchive.Options.LOGGER : List.of());
    }

    GatewaySettings gateway(Optional<ListenerCertificate> certificate) {
        Settings.Limits limits = settings.http().limits();
        GatewaySettings defaults =
                GatewaySettings.on(socketAddress(settings.http().listen().getFirst()));
        GatewayLimits.Counts counts = GatewayLimits.Counts.DEFAULT;
        GatewayLimits.Timeouts timeouts = GatewayLimits.Timeouts.DEFAULT;
        return new GatewaySettings(
                settings.http().listen().stream()
                        .map(SettingsMapping::socketAddress)
                        .toList(),
                new GatewayLimits(
                        new GatewayLimits.Sizes(
                                limits.headBytes(),
                                limits.headers(),
                                limits.pageBodyBytes(),
                                limits.websocketFrameBytes()),
                        new GatewayLimits.Counts(
                                limits.connections(),
                                limits.connectionsPerAddress(),
                                counts.requestsPerConnection(),
                                counts.concurrentPages(),
                                counts.eventStreams(),
                                counts.upstreamPerSession(),
                                counts.idleUpstreamPerSession()),
                        new GatewayLimits.Timeouts(
                                limits.headTimeout(),
                                limits.bodyIdleTimeout(),
                                limits.keepAlive(),
                                limits.connectTimeout(),
                                limits.responseIdleTimeout(),
                                timeouts.upstreamIdle(),
                                timeouts.stall(),
                                timeouts.ping(),
                                timeouts.recheck())),
                settings.operations().drain(),
                settings.http().trustedProxies(),
                certificate.map(it -> it::context),
                defaults.eventLoops(),
                defaults.nativeEpoll(),
                Optional.of(StateDirectory.localSocket(settings)));
    }

    public static InetSocketAddress socketAddress(Settings.Listen listen) {
        return new InetSocketAddress(listen.address(), listen.port());
    }

    /// Returns the host names that Carrel serves: the configured names, localhost and the machine's own IP
    /// addresses.
    public Addresses addresses() throws IOException {
        Set<String> hosts = new HashSet<>(settings.http().hosts());
        hosts.add("localhost");
        for (NetworkInterface network : NetworkInterface.networkInterfaces().toList())
            for (InetAddress address : network.inetAddresses().toList()) {
                String text = address.getHostAddress();
                int zone = text.indexOf('%');
                if (zone >= 0) text = text.substring(0, zone);
                hosts.add(text.indexOf(':') < 0 ? text : "[" + text + "]");
            }
        hosts.add("[::1]");
        return new Addresses(hosts, settings.http().contentDomain().map(domain -> domain.toLowerCase(Locale.ROOT)));
    }

    String portalHost() {
        return settings.http().hosts().isEmpty()
                ? "localhost"
                : settings.http().hosts().getFirst();
    }

    Optional<String> diskWarning() {
        Path state = settings.stateDirectory();
        try {
            long free = Files.getFileStore(state).getUsableSpace();
            return free >= settings.http().limits().diskReserveBytes()
                    ? Optional.empty()
                    : Optional.of("the disk that holds " + state + " has only " + (free >> 20) + " MiB free");
        } catch (IOException gone) {
            return Optional.of("could not check the free disk space of " + state + ": " + gone.getMessage());
        }
    }

    String scheme() {
        return settings.http().tls().isPresent() ? "https" : "http";
    }
}
