package org.carrel.config;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.variant;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.domain.machine.AddressRange;

/// The settings for signing in through an authenticating proxy, which identifies users in request headers.
/// @param user the header that contains the user name
/// @param groups the header that contains the groups, separated by commas or semicolons
/// @param from the addresses of the trusted proxies; headers from other addresses are ignored
/// @param signOut the URL to which the browser is redirected after sign-out, to sign out at the proxy too
public record HeaderSettings(String user, String groups, List<AddressRange> from, Optional<URI> signOut)
        implements ProviderSettings.Mechanism {
    private static final Function<String, String> HEADER_FORMAT =
            ValueParsers.matching("[A-Za-z][A-Za-z0-9-]{0,63}", "must be a header name such as X-Remote-User");

    private static final Function<String, String> ADDRESS = ValueParsers.matching(
            "(https?://[a-z0-9.\\[\\]:-]+)?/([\\w.~:/?#@!$&'()*+,;=-]|%[0-9A-Fa-f]{2})*",
            "must be a URL or a path such as /mellon/logout");

    static final Setting<Void> HEADER = Setting.of("header", variant()).help("A proxy that identifies users.");
    private static final Setting<List<AddressRange>> FROM = HEADER.declare(
                    "from", listOf(parsedBy(HeaderSettings::proxies)))
            .describeDefault("required")
            .help("The IP addresses from which Carrel accepts the authentication headers. Anyone who can"
                    + " connect from these addresses can impersonate any user. Therefore, do not let users run"
                    + " programs on the machine that runs the proxy.");
    private static final Setting<String> USER = HEADER.declare("user", parsedBy(HEADER_FORMAT))
            .byDefault("X-Remote-User")
            .help("The header that contains the user name. The proxy must send this header with every request"
                    + " to the portal.");
    private static final Setting<String> GROUPS_FROM = HEADER.declare("groups-from", parsedBy(HEADER_FORMAT))
            .byDefault("X-Remote-Groups")
            .help("The header that contains the user's groups, separated by commas or semicolons.");
    private static final Setting<URI> SIGN_OUT = HEADER.declare("sign-out", parsedBy(ADDRESS.andThen(URI::create)))
            .help("The proxy's sign-out URL. Carrel redirects users to this URL when they sign out.");

    public HeaderSettings {
        from = List.copyOf(from);
    }

    static HeaderSettings read(SectionReader section) {
        if (!section.has(FROM))
            section.error(
                    FROM,
                    "is missing; list the addresses of the proxies that are"
                            + " trusted to identify users. Example: 127.0.0.1");
        return new HeaderSettings(
                section.get(USER), section.get(GROUPS_FROM), section.get(FROM), section.find(SIGN_OUT));
    }

    private static AddressRange proxies(String text) {
        AddressRange range = Settings.network(text);
        if (range.bits() == 0)
            throw new InvalidValueException(
                    "must list only your proxies, because a client at a listed"
                            + " address can sign in as any user; use a narrow range",
                    text);
        return range;
    }
}
