package org.carrel.gateway;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.http1.Way;
import org.carrel.base.http.Header;

/// What a workload is told of who asks, and of the way they came: always made here, never taken from the request.
final class IdentityHeaders {
    private IdentityHeaders() {}

    static List<Header> of(Principal by, InetAddress remote, Way way) {
        String groups = by.groups().stream().sorted().collect(Collectors.joining(","));
        List<Header> identity = new ArrayList<>();
        identity.add(new Header("X-Forwarded-For", remote.getHostAddress()));
        identity.add(new Header("X-Forwarded-Proto", way.scheme()));
        identity.add(new Header("X-Forwarded-Host", way.authority()));
        if (way.strips() && !way.prefix().isEmpty()) identity.add(new Header("X-Forwarded-Prefix", way.prefix()));
        if (!(by.user() instanceof UserId)) return identity; // nobody is known
        identity.add(new Header("X-Carrel-User", by.user().value()));
        identity.add(new Header("X-Carrel-Groups", groups));
        String credentials = credentials(by);
        identity.add(new Header("Shiny-Server-Credentials", credentials));
        identity.add(new Header("RStudio-Connect-Credentials", credentials));
        identity.add(new Header("X-SP-UserId", by.user().value()));
        // ShinyProxy writes groups in capitals, and apps compare them so
        identity.add(new Header("X-SP-UserGroups", groups.toUpperCase(Locale.ROOT)));
        return identity;
    }

    private record Credentials(String user, List<String> groups) {}

    /// What Shiny makes `session$user` and `session$groups` of, and APIs made for Posit Connect read too. Source:
    /// Shiny, `ShinySession`; Posit Connect's user guide, "User metadata"
    private static String credentials(Principal by) {
        List<String> groups = by.groups().stream().sorted().toList();
        StringBuilder ascii = new StringBuilder();
        Json.text(new Credentials(by.user().value(), groups))
                .chars()
                .forEach(c -> ascii.append(c < 0x7f ? String.valueOf((char) c) : String.format("\\u%04x", c)));
        return ascii.toString();
    }
}
