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

/// The older systems whose words are spoken too. Each is off until the settings name it.
/// @param shinyProxy the portal and its sessions speak as ShinyProxy's did
/// @param defaultUrl where pages of the portal lead that aren't there, as the older pool service had it; without a `/`
///                   at its end
public record FaceSettings(Optional<Maat> maat, boolean shinyProxy, Optional<String> defaultUrl, PiCluster piCluster) {
    public static final FaceSettings NONE =
            new FaceSettings(Optional.empty(), false, Optional.empty(), new PiCluster(false, List.of()));
    private static final Pattern URL = Pattern.compile("https?://[A-Za-z0-9.\\[\\]:-]{1,255}(/[!-~&&[^?#]]{0,500})?");
    private static final String SHINY_PROXY = "shinyproxy";

    /// The API of the older Raspberry Pi cluster.
    /// @param originalFormat responses have the format that the original scripts read
    /// @param from           clients in these networks need no token
    public record PiCluster(boolean originalFormat, List<AddressRange> from) {
        public PiCluster {
            from = List.copyOf(from);
        }
    }

    /// An agent of Maât's balancers.
    /// @param listen           a port of its own
    /// @param process          1 to 64 visible ASCII characters but `/`; the name that is counted
    /// @param processesPerUser 1 to 1000, requests counted with them
    /// @param requestLife      how long a user is expected to appear, 1 s to 10 min
    /// @param from             who may ask besides loopback
    public record Maat(
            Listen listen, String process, int processesPerUser, Duration requestLife, List<AddressRange> from) {
        public Maat {
            require(NAME.matcher(process).matches(), "invalid process name: " + process);
            from = List.copyOf(from);
        }

        public boolean mayAsk(InetAddress address) {
            return from.stream().anyMatch(network -> network.contains(address.getAddress()));
        }
    }

    private static final Pattern NAME = Pattern.compile("[!-.0-~]{1,64}");
    private static final Listen MAAT = new Listen("127.0.0.1", 8785);

    public static FaceSettings read(SectionReader top) {
        SectionReader faces = top.sectionOrEmpty("faces");
        FaceSettings read = new FaceSettings(
                faces.section("maat").map(FaceSettings::maat),
                top.value("compat", FaceSettings::compat).isPresent(),
                faces.value("default-url", FaceSettings::url),
                piCluster(faces.sectionOrEmpty("picluster")));
        faces.done();
        return read;
    }

    private static PiCluster piCluster(SectionReader section) {
        PiCluster settings = new PiCluster(
                section.flag("original-format"),
                section.list("from", Settings::network).orElse(List.of()));
        section.done();
        return settings;
    }

    private static Maat maat(SectionReader section) {
        Maat maat = new Maat(
                section.value("listen", Listen::of).orElse(MAAT),
                section.value("process", FaceSettings::process).orElse("rsession"),
                section.number("processes-per-user", 1, 1_000, 1),
                section.duration("request-life", Duration.ofSeconds(1), Duration.ofMinutes(10), Duration.ofSeconds(30)),
                section.list("from", Settings::network).orElse(List.of()));
        if (!maat.listen().isLoopback() && maat.from().isEmpty())
            section.error(
                    "listen",
                    "is reachable from other machines and has no authentication; list the allowed"
                            + " addresses in the `from` setting, for example `from: [192.168.1.0/24]`");
        section.done();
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
        if (NAME.matcher(text).matches()) return text;
        throw new InvalidValueException("must be a process name without a path, such as rsession", text);
    }
}
