package org.carrel.auth.header;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.ProxyClaims;
import org.carrel.base.http.RequestHead;
import org.carrel.config.HeaderSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// Reads user identities from the headers of the configured authenticating proxies. The headers are trusted only if the
/// connection comes directly from a proxy's address. The same headers from any other sender are ignored.
public final class HeaderProviders implements ProxyClaims {
    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_ID_LENGTH = 300;
    /// The value of Apache's `%{REMOTE_USER}e` when no user is signed in. Source: mod_headers, "Header".
    private static final String APACHE_NO_USER = "(null)";

    private final List<ProviderSettings> providers;
    private final Set<String> headers;

    /// @param all the configured providers, of which only the header providers are used
    public HeaderProviders(List<ProviderSettings> all) {
        providers = all.stream()
                .filter(provider -> provider.mechanism() instanceof HeaderSettings)
                .toList();
        headers = providers.stream()
                .flatMap(provider -> provider.mechanism() instanceof HeaderSettings headerSettings
                        ? Stream.of(headerSettings.user(), headerSettings.groups())
                        : Stream.empty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Returns the IDs that the header providers have in the settings.
    public Set<ProviderId> ids() {
        return providers.stream().map(ProviderSettings::id).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Set<String> headers() {
        return headers;
    }

    @Override
    public Optional<AssertedIdentity> of(RequestHead head) {
        for (ProviderSettings provider : providers)
            if (provider.mechanism() instanceof HeaderSettings headerSettings
                    && headerSettings.from().stream()
                            .anyMatch(range -> range.contains(head.peer().getAddress()))) {
                Optional<AssertedIdentity> named = claims(provider, headerSettings, head)
                        .map(claims -> new AssertedIdentity(
                                claims, provider.title(), headerSettings.signOut(), headerSettings.user()));
                if (named.isPresent()) return named;
            }
        return Optional.empty();
    }

    private static Optional<Claims> claims(ProviderSettings provider, HeaderSettings headerSettings, RequestHead head) {
        List<String> names = head.headers(headerSettings.user());
        // If the header occurs twice, one value may have come from the browser.
        if (names.size() != 1) return Optional.empty();
        String name = decoded(names.getFirst()).strip();
        String id = id(name);
        if (name.isEmpty()
                || name.equals(APACHE_NO_USER)
                || name.length() > MAX_NAME_LENGTH
                || id.length() > MAX_ID_LENGTH) return Optional.empty();
        return Optional.of(new Claims(
                new Subject(provider.id(), id), name, Optional.of(groups(provider.groups(), headerSettings, head))));
    }

    /// A missing header means that the user has no groups, because proxies omit empty headers.
    private static Set<String> groups(GroupMapping mapping, HeaderSettings headerSettings, RequestHead head) {
        List<String> lines = head.headers(headerSettings.groups());
        if (lines.size() != 1) return Set.of();
        return Stream.of(decoded(lines.getFirst()).split("[,;]"))
                .map(String::strip)
                .filter(group -> !mapping.toLocalGroups(Set.of(group)).isEmpty())
                .limit(Claims.MAX_GROUPS)
                .collect(Collectors.toSet());
    }

    /// Decodes a header value as UTF-8, which proxies use for non-ASCII characters.
    private static String decoded(String value) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException _) {
            return value;
        }
    }

    /// Percent-encodes the name as printable ASCII. Different names always have different IDs.
    private static String id(String name) {
        StringBuilder id = new StringBuilder(name.length());
        for (byte b : name.getBytes(UTF_8)) {
            if (b > ' ' && b < 0x7f && b != '%') id.append((char) b);
            else id.append('%').append(String.format("%02X", b));
        }
        return id.toString();
    }
}
