package org.carrel.config;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.machine.AddressRange;

/// The settings for signing in through an authenticating proxy, which identifies users in request headers.
/// @param user the header that contains the user name
/// @param groups the header that contains the groups, separated by commas or semicolons
/// @param from the addresses of the trusted proxies; headers from other addresses are ignored
/// @param signOut the URL to which the browser is redirected after sign-out, to sign out at the proxy too
public record HeaderSettings(String user, String groups, List<AddressRange> from, Optional<URI> signOut)
        implements ProviderSettings.Mechanism {
    private static final Pattern HEADER = Pattern.compile("[A-Za-z][A-Za-z0-9-]{0,63}");

    private static final Pattern ADDRESS =
            Pattern.compile("(https?://[a-z0-9.\\[\\]:-]+)?/([\\w.~:/?#@!$&'()*+,;=-]|%[0-9A-Fa-f]{2})*");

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
                section.value("user", HeaderSettings::header).orElse("X-Remote-User"),
                section.value("groups-from", HeaderSettings::header).orElse("X-Remote-Groups"),
                section.list("from", HeaderSettings::proxies).orElse(List.of()),
                section.value("sign-out", HeaderSettings::address));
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

    private static URI address(String text) {
        if (!ADDRESS.matcher(text).matches())
            throw new InvalidValueException("must be a URL or a path such as /mellon/logout", text);
        return URI.create(text);
    }

    private static String header(String text) {
        if (!HEADER.matcher(text).matches())
            throw new InvalidValueException("must be a header name such as X-Remote-User", text);
        return text;
    }
}
