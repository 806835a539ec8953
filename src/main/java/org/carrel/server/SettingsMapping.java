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
import org.carrel.session.agent.AgentSettings;
import org.carrel.session.agent.EndedLogs;
import org.carrel.base.ProgramVersion;
import org.carrel.config.Settings;
import org.carrel.domain.route.Addresses;
import org.carrel.gateway.GatewaySettings;
import org.carrel.gateway.Limits;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.launch.Launcher;

/// What the parts of a server are told, as the settings have it.
public record SettingsMapping(Settings settings) {
    AgentSettings agent(Launcher launcher) {
        AgentSettings usual = AgentSettings.of(
                settings.node().name(),
                ProgramVersion.current().toString(),
                Launchers.agentDirectory(settings),
                settings.runDirectory(),
                settings.node().capacity(),
                launcher.isolation());
        return new AgentSettings(
                usual.node(),
                usual.version(),
                usual.stateDirectory(),
                usual.runDirectory(),
                usual.capacity(),
                usual.reservationLife(),
                usual.endedKept(),
                usual.sampleInterval(),
                settings.limits().diskReserveBytes(),
                settings.limits().logBytes(),
                usual.logCopies(),
                usual.isolation(),
                settings.node().labels());
    }

    EndedLogs.Plan endedLogs() {
        return new EndedLogs.Plan(
                Launchers.sessionLogDirectory(settings),
                settings.sessionLogs().keep(),
                settings.sessionLogs().syslog() ? EndedLogs.Plan.LOGGER : List.of());
    }

    GatewaySettings gateway(Optional<ListenerCertificate> certificate) {
        Settings.Limits limits = settings.limits();
        GatewaySettings usual =
                GatewaySettings.on(socketAddress(settings.listen().getFirst()));
        Limits.Counts counts = Limits.Counts.DEFAULT;
        Limits.Silences silences = Limits.Silences.DEFAULT;
        return new GatewaySettings(
                settings.listen().stream().map(SettingsMapping::socketAddress).toList(),
                new Limits(
                        new Limits.Sizes(
                                limits.headBytes(),
                                limits.headers(),
                                limits.pageBodyBytes(),
                                limits.websocketFrameBytes()),
                        new Limits.Counts(
                                limits.connections(),
                                limits.connectionsPerAddress(),
                                counts.requestsPerConnection(),
                                counts.pagesAtOnce(),
                                counts.eventStreams(),
                                counts.upstreamPerSession(),
                                counts.idleUpstreamPerSession()),
                        new Limits.Silences(
                                limits.headTimeout(),
                                limits.bodySilence(),
                                limits.keepAlive(),
                                limits.connectTimeout(),
                                limits.answerSilence(),
                                silences.upstreamIdle(),
                                silences.stall(),
                                silences.ping(),
                                silences.recheck())),
                settings.drain(),
                settings.trustedProxies(),
                certificate.map(it -> it::context),
                usual.eventLoops(),
                usual.nativeEpoll(),
                Optional.of(Launchers.localSocket(settings)));
    }

    private static InetSocketAddress socketAddress(Settings.Listen listen) {
        return new InetSocketAddress(listen.address(), listen.port());
    }

    /// The names this program answers for: the configured ones, localhost and the machine's own addresses.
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
