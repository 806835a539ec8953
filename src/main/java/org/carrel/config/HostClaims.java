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

/// Tracks which host names are in use. Each host name has only one use: the portal, one service, or sessions.
public final class HostClaims {
    /// The maximum number of host names of one service.
    static final int MAX_HOSTS = 10;

    private static final Pattern HOST =
            Pattern.compile("(?=.{1,253}$)\\w([\\w-]{0,61}\\w)?(\\.\\w([\\w-]{0,61}\\w)?)*");

    private final List<String> portal;
    private final Optional<String> contentDomain;
    private final Optional<String> contentHost;
    private final Map<String, AppId> owners = new HashMap<>();

    /// @param portal the portal's host names, in lower case
    /// @param contentDomain the wildcard domain of session origins, without the leading `*.`
    /// @param contentHost the host name for editors, in lower case
    public HostClaims(List<String> portal, Optional<String> contentDomain, Optional<String> contentHost) {
        this.contentHost = contentHost;
        this.portal = List.copyOf(portal);
        this.contentDomain = contentDomain.map(domain -> domain.toLowerCase(Locale.ROOT));
    }

    /// Returns an instance in which the apps of the settings file have already claimed their host names.
    static HostClaims of(Settings settings) {
        Settings.Http http = settings.http();
        HostClaims claims = new HostClaims(http.hosts(), http.contentDomain(), http.contentHost());
        for (App app : settings.catalog().apps())
            for (String host : app.service().map(Service::hosts).orElse(List.of()))
                claims.owners.putIfAbsent(host, app.id());
        return claims;
    }

    /// Returns the host name in lower case.
    /// @throws IllegalArgumentException if the text is not a host name
    public static String parseHost(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        if (!isHost(host))
            throw new InvalidValueException(
                    "must be a host name without a scheme or port, such as r.lab.example", text);
        return host;
    }

    public static boolean isHost(String lower) {
        return HOST.matcher(lower).matches();
    }

    /// Assigns a host name to an app.
    /// @return the host name in lower case
    /// @throws IllegalArgumentException with a message for the user, if the name is invalid, reserved or already in
    ///     use
    String claim(AppId app, String text) {
        String host = parseHost(text);
        if (Addresses.isIpAddress(host))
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
        if (contentHost.filter(host::equals).isPresent())
            throw new IllegalArgumentException("cannot be " + host
                    + ", which is reserved for editors (sessions.content-host); choose a different host name");
        AppId owner = owners.putIfAbsent(host, app);
        if (owner != null)
            throw new IllegalArgumentException(
                    owner.equals(app)
                            ? "contains " + host + " twice"
                            : "cannot be " + host + ", which is already used by apps." + owner);
        return host;
    }
}
