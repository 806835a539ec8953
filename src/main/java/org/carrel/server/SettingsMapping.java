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
import org.carrel.gateway.GatewayLimits;
import org.carrel.gateway.GatewaySettings;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.launch.Launcher;
import org.carrel.session.agent.AgentSettings;
import org.carrel.session.agent.SessionLogArchive;

/// Derives the configuration of the server's components from the settings.
public record SettingsMapping(Settings settings) {
    AgentSettings agent(Launcher launcher) {
        AgentSettings defaults = AgentSettings.of(
                settings.node().name(),
                ProgramVersion.current().toString(),
                Launchers.agentDirectory(settings),
                settings.runDirectory(),
                settings.node().capacity(),
                launcher.isolation());
        return new AgentSettings(
                defaults.node(),
                defaults.version(),
                defaults.stateDirectory(),
                defaults.runDirectory(),
                defaults.capacity(),
                defaults.reservationTimeout(),
                defaults.endedRetention(),
                defaults.sampleInterval(),
                settings.limits().diskReserveBytes(),
                settings.limits().logBytes(),
                defaults.logCopies(),
                defaults.isolation(),
                settings.node().labels());
    }

    SessionLogArchive.Options endedLogs() {
        return new SessionLogArchive.Options(
                Launchers.sessionLogDirectory(settings),
                settings.sessionLogs().keep(),
                settings.sessionLogs().syslog() ? SessionLogArchive.Options.LOGGER : List.of());
    }

    GatewaySettings gateway(Optional<ListenerCertificate> certificate) {
        Settings.Limits limits = settings.limits();
        GatewaySettings defaults =
                GatewaySettings.on(socketAddress(settings.listen().getFirst()));
        GatewayLimits.Counts counts = GatewayLimits.Counts.DEFAULT;
        GatewayLimits.Timeouts timeouts = GatewayLimits.Timeouts.DEFAULT;
        return new GatewaySettings(
                settings.listen().stream().map(SettingsMapping::socketAddress).toList(),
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
                settings.drain(),
                settings.trustedProxies(),
                certificate.map(it -> it::context),
                defaults.eventLoops(),
                defaults.nativeEpoll(),
                Optional.of(Launchers.localSocket(settings)));
    }

    private static InetSocketAddress socketAddress(Settings.Listen listen) {
        return new InetSocketAddress(listen.address(), listen.port());
    }

    /// Returns the host names that Carrel serves: the configured names, localhost and the machine's own IP
    /// addresses.
    public Addresses addresses() throws IOException {
        Set<String> hosts = new HashSet<>(settings.hosts());
        hosts.add("localhost");
        for (NetworkInterface network : NetworkInterface.networkInterfaces().toList())
            for (InetAddress address : network.inetAddresses().toList()) {
                String text = address.getHostAddress();
                int zone = text.indexOf('%');
                if (zone >= 0) text = text.substring(0, zone);
                hosts.add(text.indexOf(':') < 0 ? text : "[" + text + "]");
            }
        hosts.add("[::1]");
        return new Addresses(hosts, settings.contentDomain().map(domain -> domain.toLowerCase(Locale.ROOT)));
    }

    String portalHost() {
        return settings.hosts().isEmpty() ? "localhost" : settings.hosts().getFirst();
    }

    Optional<String> diskWarning() {
        Path state = settings.stateDirectory();
        try {
            long free = Files.getFileStore(state).getUsableSpace();
            return free >= settings.limits().diskReserveBytes()
                    ? Optional.empty()
                    : Optional.of("the disk that holds " + state + " has only " + (free >> 20) + " MiB free");
        } catch (IOException gone) {
            return Optional.of("could not check the free disk space of " + state + ": " + gone.getMessage());
        }
    }

    String scheme() {
        return settings.tls().isPresent() ? "https" : "http";
    }
}
