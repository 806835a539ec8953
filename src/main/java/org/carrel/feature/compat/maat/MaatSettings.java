package org.carrel.feature.compat.maat;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.domain.Require.require;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.Settings.Listen;
import org.carrel.domain.machine.AddressRange;

/// The settings for acting as an agent of Maât load balancers.
/// @param listen the dedicated address and port of the API
/// @param process the name of the processes to count, 1 to 64 visible ASCII characters other than `/`
/// @param processesPerUser the limit on one user's processes plus pending requests, from 1 to 1000
/// @param requestLife how long a load balancer's request waits for the user to start a process, from 1 second to 10
///     minutes
/// @param from the networks that may call the API, in addition to loopback
public record MaatSettings(
        Listen listen, String process, int processesPerUser, Duration requestLife, List<AddressRange> from) {
    private static final Pattern PROCESS_NAME = Pattern.compile("[!-.0-~]{1,64}");
    private static final Listen DEFAULT_MAAT_LISTEN = new Listen("127.0.0.1", 8785);

    public static final Setting<Void> MAAT =
            Setting.of("maat", section()).scope(SettingScope.LOCAL).help("The agent for Maât load balancers.");
    private static final Setting<Listen> LISTEN = MAAT.declare("listen", parsedBy(Listen::of))
            .byDefault(DEFAULT_MAAT_LISTEN)
            .help("The address and port on which the agent accepts requests from load balancers. Use a"
                    + " dedicated port. If Carrel is started as root, the port must be 1024 or higher.");
    private static final Setting<List<AddressRange>> FROM = MAAT.declare("from", listOf(parsedBy(Settings::network)))
            .help("The IP addresses and ranges that can connect, in addition to the node itself. This setting"
                    + " is required unless the agent listens on a loopback address.");
    private static final Setting<String> PROCESS = MAAT.declare("process", parsedBy(MaatSettings::process))
            .byDefault("rsession")
            .help("The name of the processes that the agent counts.");
    private static final Setting<Integer> PROCESSES_PER_USER = MAAT.declare("processes-per-user", number(1, 1_000))
            .byDefault(1)
            .help("The maximum number of processes for one user, from {range}. A user whom a load balancer has"
                    + " just assigned to this server has a *pending registration* until the user's process starts."
                    + " Pending registrations also count toward this limit.");
    private static final Setting<Duration> REQUEST_LIFE = MAAT.declare(
                    "request-life", duration(Duration.ofSeconds(1), Duration.ofMinutes(10)))
            .byDefault(Duration.ofSeconds(30))
            .help("After a load balancer registers a user, the agent waits this long for the user's process to"
                    + " start. The range is {range}.");

    public MaatSettings {
        require(PROCESS_NAME.matcher(process).matches(), "invalid process name: " + process);
        from = List.copyOf(from);
    }

    public boolean allows(InetAddress address) {
        return from.stream().anyMatch(network -> network.contains(address.getAddress()));
    }

    public static MaatSettings read(SectionReader section) {
        MaatSettings maat = new MaatSettings(
                section.get(LISTEN),
                section.get(PROCESS),
                section.get(PROCESSES_PER_USER),
                section.get(REQUEST_LIFE),
                section.get(FROM));
        if (!maat.listen().isLoopback() && maat.from().isEmpty())
            section.error(
                    LISTEN,
                    "is reachable from other machines and has no authentication; list the allowed"
                            + " addresses in the `from` setting, for example `from: [192.168.1.0/24]`");
        section.rejectUnknownKeys();
        return maat;
    }

    private static String process(String text) {
        if (PROCESS_NAME.matcher(text).matches()) return text;
        throw new InvalidValueException("must be a process name without a path, such as rsession", text);
    }
}
