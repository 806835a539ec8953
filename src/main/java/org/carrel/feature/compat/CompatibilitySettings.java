package org.carrel.feature.compat;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.machine.AddressRange;
import org.carrel.feature.compat.maat.MaatSettings;

/// The settings of the compatibility APIs, which imitate older systems. Each API is disabled unless it is configured.
/// @param shinyProxy whether the portal and its sessions imitate ShinyProxy
/// @param defaultUrl a URL without a trailing slash. Unknown portal paths redirect there, as they did in the legacy
///     pool service
public record CompatibilitySettings(
        Optional<MaatSettings> maat, boolean shinyProxy, Optional<String> defaultUrl, PiCluster piCluster) {
    public static final CompatibilitySettings NONE =
            new CompatibilitySettings(Optional.empty(), false, Optional.empty(), new PiCluster(false, List.of()));

    private static final Pattern URL = Pattern.compile("https?://[A-Za-z0-9.\\[\\]:-]{1,255}(/[!-~&&[^?#]]{0,500})?");
    private static final String SHINY_PROXY = "shinyproxy";

    private static final Setting<String> COMPAT = Setting.of("compat", parsedBy(CompatibilitySettings::compat))
            .scope(SettingScope.SHARED)
            .help("If this key is set to `shinyproxy`, Carrel supports ShinyProxy's URLs and REST API. Carrel"
                    + " also passes ShinyProxy's environment variables and headers to apps.");
    private static final Setting<Void> APIS = Setting.of("faces", section())
            .scope(SettingScope.GATEWAYS)
            .help("The APIs of the systems that Carrel replaces.")
            .with(MaatSettings.MAAT);
    private static final Setting<String> DEFAULT_URL = APIS.declare("default-url", parsedBy(CompatibilitySettings::url))
            .help("Carrel redirects requests for unknown pages to this base URL, as the older service did."
                    + " Carrel appends the requested path to this URL.");
    private static final Setting<Void> PICLUSTER =
            APIS.declare("picluster", section()).help("The API of the Raspberry Pi cluster.");
    private static final Setting<Boolean> ORIGINAL_FORMAT = PICLUSTER
            .declare("original-format", flag())
            .byDefault(false)
            .help("If `true`, Carrel sends responses in the [format that the original scripts"
                    + " read](picluster.md#original-response-format).");
    private static final Setting<List<AddressRange>> FROM = PICLUSTER
            .declare("from", listOf(parsedBy(Settings::network)))
            .help("The IP addresses and ranges that can send the [five requests of this"
                    + " API](picluster.md#requests) without a token. Requests that arrive through a proxy still need"
                    + " a token.");

    public static final SettingsSection<CompatibilitySettings> SECTION = new SettingsSection<>(COMPAT, APIS) {

        @Override
        protected CompatibilitySettings read(SectionReader top, Path base, Settings core) {
            return CompatibilitySettings.read(top);
        }

        @Override
        protected List<String> warnings(Settings settings, SettingsCheck.MachineChecks checks) {
            if (settings.of(this).piCluster().from().isEmpty()) return List.of();
            return List.of("faces.picluster.from allows every program on those networks to list the nodes and change"
                    + " their service records without a token. This includes users'"
                    + " sessions that run on those networks");
        }

        @Override
        protected List<String> summary(Settings settings) {
            List<String> lines = new ArrayList<>();
            settings.of(this)
                    .maat()
                    .ifPresent(maat -> lines.add("serves Maât load balancers on " + maat.listen()
                            + ", counting processes named " + maat.process()));
            if (settings.of(this).shinyProxy()) lines.add("ShinyProxy compatibility is enabled");
            return lines;
        }
    };

    /// The settings for the API of the legacy Raspberry Pi cluster.
    /// @param originalFormat whether responses use the format that the original scripts read
    /// @param from the networks whose clients need no token
    public record PiCluster(boolean originalFormat, List<AddressRange> from) {
        public PiCluster {
            from = List.copyOf(from);
        }

        /// All clients need a token while this node lags behind a revision that changes the networks.
        public List<AddressRange> trustedNetworks(OutdatedSettings outdated) {
            return outdated.covers("faces.picluster.from") ? List.of() : from;
        }
    }

    private static CompatibilitySettings read(SectionReader top) {
        SectionReader section = top.sectionOrEmpty(APIS);
        CompatibilitySettings read = new CompatibilitySettings(
                section.section(MaatSettings.MAAT).map(MaatSettings::read),
                top.find(COMPAT).isPresent(),
                section.find(DEFAULT_URL),
                piCluster(section.sectionOrEmpty(PICLUSTER)));
        section.rejectUnknownKeys();
        return read;
    }

    private static PiCluster piCluster(SectionReader section) {
        PiCluster settings = new PiCluster(section.get(ORIGINAL_FORMAT), section.get(FROM));
        section.rejectUnknownKeys();
        return settings;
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
}
