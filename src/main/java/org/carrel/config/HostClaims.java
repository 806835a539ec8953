package org.carrel.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Service;
import org.carrel.domain.route.Addresses;

/// Host names, and whose they are: each belongs to one service, or to the portal, or to sessions.
public final class HostClaims {
    /// of one service
    static final int MOST = 10;

    private static final Pattern HOST =
            Pattern.compile("(?=.{1,253}$)\\w([\\w-]{0,61}\\w)?(\\.\\w([\\w-]{0,61}\\w)?)*");

    private final List<String> portal;
    private final Optional<String> contentDomain;
    private final Map<String, AppId> owners = new HashMap<>();

    /// @param portal        names of the portal, lower case
    /// @param contentDomain of sessions' own origins, without the star
    public HostClaims(List<String> portal, Optional<String> contentDomain) {
        this.portal = List.copyOf(portal);
        this.contentDomain = contentDomain.map(domain -> domain.toLowerCase(Locale.ROOT));
    }

    /// with what the apps of the file have
    static HostClaims of(Settings settings) {
        HostClaims claims = new HostClaims(settings.hosts(), settings.contentDomain());
        for (App app : settings.apps())
            for (String host : app.service().map(Service::hosts).orElse(List.of()))
                claims.owners.putIfAbsent(host, app.id());
        return claims;
    }

    /// @throws IllegalArgumentException when it is no host name
    static String host(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        if (!isHost(host))
            throw new InvalidValueException(
                    "must be a host name without a scheme or port, such as r.lab.example", text);
        return host;
    }

    public static boolean isHost(String lower) {
        return HOST.matcher(lower).matches();
    }

    /// @return the name, lower case, which is this app's from now on
    /// @throws IllegalArgumentException when it can't be; a message for the user
    String claim(AppId app, String text) {
        String host = host(text);
        if (Addresses.isBareAddress(host))
            throw new IllegalArgumentException(
                    "must be a host name, not the IP address " + host + "; requests to an IP address go to the portal");
        if (portal.contains(host) || host.equals("localhost"))
            throw new IllegalArgumentException(
                    "cannot be " + host + ", which is the portal's host name. A service with that host name"
                            + " could impersonate the portal; choose a different host name");
        if (contentDomain
                .filter(domain -> host.equals(domain) || host.endsWith("." + domain))
                .isPresent())
            throw new IllegalArgumentException("cannot be " + host + ", because host names under " + contentDomain.get()
                    + " are reserved for sessions (sessions.domain); choose a name outside that domain");
        AppId owner = owners.putIfAbsent(host, app);
        if (owner != null)
            throw new IllegalArgumentException(
                    owner.equals(app)
                            ? "contains " + host + " twice"
                            : "cannot be " + host + ", which is already used by apps." + owner);
        return host;
    }
}
