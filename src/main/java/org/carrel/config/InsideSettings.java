package org.carrel.config;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.SettingsTree;

/// The section `inside`, which says how sessions on an engine reach this node.
/// @param address what the sessions dial, or empty to derive it from `listen`
/// @param orphanTimeout how long a session keeps running while it cannot reach this node
public record InsideSettings(Settings.Listen listen, Optional<InetSocketAddress> address, Duration orphanTimeout) {
    public static final InsideSettings DEFAULT =
            new InsideSettings(new Settings.Listen("0.0.0.0", 8790), Optional.empty(), Duration.ofDays(1));
    private static final Pattern ADDRESS_FORMAT =
            Pattern.compile("(?:([A-Za-z0-9._-]{1,253})|\\[([0-9A-Fa-f:.]{2,45})]):([1-9]\\d{0,4})");
    private static final int MAX_PORT = 65_535;

    private static final Setting<Void> INSIDE = Setting.of("inside", section())
            .scope(SettingScope.LOCAL)
            .help("Connections from pods and jobs to this node.");
    private static final Setting<Settings.Listen> LISTEN = INSIDE.declare("listen", parsedBy(Settings.Listen::of))
            .byDefault(DEFAULT.listen)
            .help("The address and port on which the node accepts connections from sessions. Allow pods or"
                    + " compute nodes to reach this port. It serves nothing else.");
    private static final Setting<InetSocketAddress> ADDRESS = INSIDE.declare(
                    "address", parsedBy(InsideSettings::parseAddress))
            .describeDefault("the machine's host name and the port of `inside.listen`")
            .help("The host and port that sessions dial, such as `login1.example.org:8790`. If `inside.listen`"
                    + " names one address, that address is the default. The host must be this node, not a load"
                    + " balancer. Running sessions keep the value that they started with.");
    private static final Setting<Duration> ORPHAN_TIMEOUT = INSIDE.declare(
                    "orphan-timeout", duration(Duration.ofMinutes(1), Duration.ofDays(30)))
            .byDefault(DEFAULT.orphanTimeout)
            .help("How long a session keeps running while it cannot reach its node, from {range}.");

    public static final SettingsSection<InsideSettings> SECTION = new SettingsSection<>(INSIDE) {

        @Override
        protected InsideSettings read(SectionReader top, Path base, Settings core) {
            SectionReader section = top.sectionOrEmpty(INSIDE);
            InsideSettings settings =
                    new InsideSettings(section.get(LISTEN), section.find(ADDRESS), section.get(ORPHAN_TIMEOUT));
            section.rejectUnknownKeys();
            return settings;
        }
    };

    /// Returns the address that sessions dial. It is unresolved, because only the sessions need to resolve it.
    public InetSocketAddress dialedAddress() throws IOException {
        if (address.isPresent()) return address.get();
        String host = listen.address().isAnyLocalAddress()
                ? Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).getFirst()
                : listen.host();
        return InetSocketAddress.createUnresolved(host, listen.port());
    }

    private static InetSocketAddress parseAddress(String text) {
        Matcher parts = ADDRESS_FORMAT.matcher(text);
        if (!parts.matches() || Integer.parseInt(parts.group(3)) > MAX_PORT)
            throw new IllegalArgumentException("must be a host and a port such as login1.example.org:8790, not \""
                    + SettingsTree.forDisplay(text) + "\"");
        return InetSocketAddress.createUnresolved(
                parts.group(parts.group(1) == null ? 2 : 1), Integer.parseInt(parts.group(3)));
    }
}
