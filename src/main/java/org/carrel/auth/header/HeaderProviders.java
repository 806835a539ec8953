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
import org.carrel.config.HeaderSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.base.http.RequestHead;

/// The proxies of the settings. Their word counts by the address of the connection itself; what anybody else sends
/// under
/// the same names says nothing.
public final class HeaderProviders implements ProxyClaims {
    private static final int NAME_MOST = 256;
    private static final int ID_MOST = 300;
    /// Apache's `%{REMOTE_USER}e` where nobody is signed in. Source: mod_headers, "Header"
    private static final String APACHES_NOBODY = "(null)";

    private final List<ProviderSettings> providers;
    private final Set<String> headers;

    /// @param all those of other kinds are passed over
    public HeaderProviders(List<ProviderSettings> all) {
        providers = all.stream()
                .filter(provider -> provider.way() instanceof HeaderSettings)
                .toList();
        headers = providers.stream()
                .flatMap(provider -> provider.way() instanceof HeaderSettings way
                        ? Stream.of(way.user(), way.groups())
                        : Stream.empty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /// by their names in the settings
    public Set<ProviderId> ids() {
        return providers.stream().map(ProviderSettings::id).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Set<String> headers() {
        return headers;
    }

    @Override
    public Optional<Named> of(RequestHead head) {
        for (ProviderSettings provider : providers)
            if (provider.way() instanceof HeaderSettings way
                    && way.from().stream()
                            .anyMatch(range -> range.contains(head.peer().getAddress()))) {
                Optional<Named> named = claims(provider, way, head)
                        .map(claims -> new Named(claims, provider.title(), way.signOut(), way.user()));
                if (named.isPresent()) return named;
            }
        return Optional.empty();
    }

    private static Optional<Claims> claims(ProviderSettings provider, HeaderSettings way, RequestHead head) {
        List<String> names = head.headers(way.user());
        // of two one may be the browser's own
        if (names.size() != 1) return Optional.empty();
        String name = decoded(names.getFirst()).strip();
        String id = id(name);
        if (name.isEmpty() || name.equals(APACHES_NOBODY) || name.length() > NAME_MOST || id.length() > ID_MOST)
            return Optional.empty();
        return Optional.of(
                new Claims(new Subject(provider.id(), id), name, Optional.of(groups(provider.groups(), way, head))));
    }

    /// None where the header is missing: proxies leave out an empty one.
    private static Set<String> groups(GroupMapping mapping, HeaderSettings way, RequestHead head) {
        List<String> lines = head.headers(way.groups());
        if (lines.size() != 1) return Set.of();
        return Stream.of(decoded(lines.getFirst()).split("[,;]"))
                .map(String::strip)
                .filter(group -> !mapping.ours(Set.of(group)).isEmpty())
                .limit(Claims.GROUPS_MOST)
                .collect(Collectors.toSet());
    }

    /// Proxies write UTF-8 where there is more than ASCII.
    private static String decoded(String value) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(value.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException _) {
            return value;
        }
    }

    /// The name as visible ASCII, different for different names.
    private static String id(String name) {
        StringBuilder id = new StringBuilder(name.length());
        for (byte b : name.getBytes(UTF_8)) {
            if (b > ' ' && b < 0x7f && b != '%') id.append((char) b);
            else id.append('%').append(String.format("%02X", b));
        }
        return id.toString();
    }
}
