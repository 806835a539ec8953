package org.carrel.gateway.routing;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.carrel.base.http.Header;
import org.carrel.base.json.Json;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.http1.UrlMapping;

/// Builds the headers that tell a session's app who the user is and where the request came from. These headers are
/// always generated, never copied from the request.
final class IdentityHeaders {
    private IdentityHeaders() {}

    /// @param isApiCall whether to omit the headers of Shiny Server and ShinyProxy, which would only slow an API down
    static List<Header> of(Principal caller, InetAddress remote, UrlMapping way, boolean isApiCall) {
        // An API must recognize a calling item across its versions.
        Principal principal = caller.callingItem().map(Principal::ofItem).orElse(caller);
        String groups = principal.groups().stream().sorted().collect(Collectors.joining(","));
        List<Header> identity = new ArrayList<>();
        identity.add(new Header("X-Forwarded-For", remote.getHostAddress()));
        identity.add(new Header("X-Forwarded-Proto", way.scheme()));
        identity.add(new Header("X-Forwarded-Host", way.authority()));
        if (way.stripsPrefix() && !way.prefix().isEmpty()) identity.add(new Header("X-Forwarded-Prefix", way.prefix()));
        boolean isAnonymous =
                !(principal.user() instanceof UserId) && principal.callingItem().isEmpty();
        if (isAnonymous) return identity;
        identity.add(new Header("X-Carrel-User", principal.user().value()));
        identity.add(new Header("X-Carrel-Groups", groups));
        String credentials = credentials(principal);
        identity.add(new Header("RStudio-Connect-Credentials", credentials));
        if (isApiCall) return identity;
        identity.add(new Header("Shiny-Server-Credentials", credentials));
        identity.add(new Header("X-SP-UserId", principal.user().value()));
        // ShinyProxy sends group names in upper case, and apps rely on that.
        identity.add(new Header("X-SP-UserGroups", groups.toUpperCase(Locale.ROOT)));
        return identity;
    }

    private record Credentials(String user, List<String> groups) {}

    /// Returns the JSON from which Shiny sets `session$user` and `session$groups`. APIs written for Posit Connect
    /// also read it. Sources: Shiny's `ShinySession`, and "User metadata" in the Posit Connect user guide.
    private static String credentials(Principal principal) {
        List<String> groups = principal.groups().stream().sorted().toList();
        StringBuilder ascii = new StringBuilder();
        Json.text(new Credentials(principal.user().value(), groups))
                .chars()
                .forEach(c -> ascii.append(c < 0x7f ? String.valueOf((char) c) : String.format("\\u%04x", c)));
        return ascii.toString();
    }
}
