package org.carrel.feature.compat;

import static org.carrel.domain.Require.require;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.config.Settings;
import org.carrel.config.Settings.Listen;
import org.carrel.domain.machine.AddressRange;

/// The settings of the compatibility APIs, which imitate older systems. Each API is disabled unless it is configured.
/// @param shinyProxy whether the portal and its sessions imitate ShinyProxy
/// @param defaultUrl the URL, without a trailing slash, to which unknown portal paths redirect, as in the legacy pool
///     service
public record CompatibilitySettings(
        Optional<Maat> maat, boolean shinyProxy, Optional<String> defaultUrl, PiCluster piCluster) {
    public static final CompatibilitySettings NONE =
            new CompatibilitySettings(Optional.empty(), false, Optional.empty(), new PiCluster(false, List.of()));
    private static final Pattern URL = Pattern.compile("https?://[A-Za-z0-9.\\[\\]:-]{1,255}(/[!-~&&[^?#]]{0,500})?");
    private static final String SHINY_PROXY = "shinyproxy";

    /// The settings for the API of the legacy Raspberry Pi cluster.
    /// @param originalFormat whether responses use the format that the original scripts read
    /// @param from the networks whose clients need no token
    public record PiCluster(boolean originalFormat, List<AddressRange> from) {
        public PiCluster {
            from = List.copyOf(from);
        }
    }

    /// The settings for acting as an agent of Maât load balancers.
    /// @param listen the dedicated address and port of the API
    /// @param process the name of the processes to count, 1 to 64 visible ASCII characters other than `/`
    /// @param processesPerUser the number of processes per user, including pending requests, from 1 to 1000
    /// @param requestLife how long a request waits for its user to appear, from 1 second to 10 minutes
    /// @param from the networks that may call the API, in addition to loopback
    public record Maat(
            Listen listen, String process, int processesPerUser, Duration requestLife, List<AddressRange> from) {
        public Maat {
            require(PROCESS_NAME.matcher(process).matches(), "invalid process name: " + process);
            from = List.copyOf(from);
        }

        public boolean allows(InetAddress address) {
            return from.stream().anyMatch(network -> network.contains(address.getAddress()));
        }
    }

    private static final Pattern PROCESS_NAME = Pattern.compile("[!-.0-~]{1,64}");
    private static final Listen DEFAULT_MAAT_LISTEN = new Listen("127.0.0.1", 8785);

    public static CompatibilitySettings read(SectionReader top) {
        SectionReader section = top.sectionOrEmpty("faces");
        CompatibilitySettings read = new CompatibilitySettings(
                section.section("maat").map(CompatibilitySettings::maat),
                top.value("compat", CompatibilitySettings::compat).isPresent(),
                section.value("default-url", CompatibilitySettings::url),
                piCluster(section.sectionOrEmpty("picluster")));
        section.rejectUnknownKeys();
        return read;
    }

    private static PiCluster piCluster(SectionReader section) {
        PiCluster settings = new PiCluster(
                section.flag("original-format"),
                section.list("from", Settings::network).orElse(List.of()));
        section.rejectUnknownKeys();
        return settings;
    }

    private static Maat maat(SectionReader section) {
        Maat maat = new Maat(
                section.value("listen", Listen::of).orElse(DEFAULT_MAAT_LISTEN),
                section.value("process", CompatibilitySettings::process).orElse("rsession"),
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

    private static String url(String text) {
        if (!URL.matcher(text).matches())
            throw new InvalidValueException("must be a URL without `?` or `#`, such as https://www.example.org", text);
        return text.replaceFirst("/+$", "");
    }

    private static String compat(String system) {
        if (system.equals(SHINY_PROXY)) return system;
        throw new InvalidValueException("must be " + SHINY_PROXY, system, List.of(SHINY_PROXY));
    }

    private static String process(String text) {
        if (PROCESS_NAME.matcher(text).matches()) return text;
        throw new InvalidValueException("must be a process name without a path, such as rsession", text);
    }
}
