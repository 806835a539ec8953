package org.carrel.feature.compat.maat;

import static org.carrel.domain.Require.require;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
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

    public MaatSettings {
        require(PROCESS_NAME.matcher(process).matches(), "invalid process name: " + process);
        from = List.copyOf(from);
    }

    public boolean allows(InetAddress address) {
        return from.stream().anyMatch(network -> network.contains(address.getAddress()));
    }

    public static MaatSettings read(SectionReader section) {
        MaatSettings maat = new MaatSettings(
                section.value("listen", Listen::of).orElse(DEFAULT_MAAT_LISTEN),
                section.value("process", MaatSettings::process).orElse("rsession"),
                section.number("processes-per-user", 1, 1_000, 1),
                section.duration("request-life", Duration.ofSeconds(1), Duration.ofMinutes(10), Duration.ofSeconds(30)),
                section.list("from", Settings::network).orElse(List.of()));
        if (!maat.listen().isLoopback() && maat.from().isEmpty())
            section.error(
                    "listen",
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
