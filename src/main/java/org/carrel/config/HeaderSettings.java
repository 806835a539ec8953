package org.carrel.config;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.domain.machine.AddressRange;

/// The settings for signing in through an authenticating proxy, which identifies users in request headers.
/// @param user the header that contains the user name
/// @param groups the header that contains the groups, separated by commas or semicolons
/// @param from the addresses of the trusted proxies; headers from other addresses are ignored
/// @param signOut the URL to which the browser is redirected after sign-out, to sign out at the proxy too
public record HeaderSettings(String user, String groups, List<AddressRange> from, Optional<URI> signOut)
        implements ProviderSettings.Mechanism {
    private static final Function<String, String> HEADER =
            ValueParsers.matching("[A-Za-z][A-Za-z0-9-]{0,63}", "must be a header name such as X-Remote-User");

    private static final Function<String, String> ADDRESS = ValueParsers.matching(
            "(https?://[a-z0-9.\\[\\]:-]+)?/([\\w.~:/?#@!$&'()*+,;=-]|%[0-9A-Fa-f]{2})*",
            "must be a URL or a path such as /mellon/logout");

    public HeaderSettings {
        from = List.copyOf(from);
    }

    static HeaderSettings read(SectionReader section) {
        if (!section.has("from"))
            section.error(
                    "from",
                    "is missing; list the addresses of the proxies that are"
                            + " trusted to identify users. Example: 127.0.0.1");
        return new HeaderSettings(
                section.value("user", HEADER).orElse("X-Remote-User"),
                section.value("groups-from", HEADER).orElse("X-Remote-Groups"),
                section.list("from", HeaderSettings::proxies).orElse(List.of()),
                section.value("sign-out", ADDRESS.andThen(URI::create)));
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
