package org.carrel.domain.route;

import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;

/// Maps host names and paths to their destinations. This record is the only definition of Carrel's URL layout.
/// * A session with its own host name gets all paths on `<id>.<contentDomain>` except `/.carrel/`.
/// * A published document has a permanent ID, and is addressed like a session with that ID.
/// * A service with its own host name gets all paths on that host except `/.carrel/`.
/// * An editor gets `/s/<id>/` on the content host, if there is one.
///
/// The portal's host serves these paths:
/// * `/s/<id>/` for a session in path mode. Path mode applies if the host is an IP address or `contentDomain` is empty.
/// * `/service/<app>/` for a service without its own host name.
/// * `/rserve/<app>` for WebSocket connections to a TCP front.
/// * `/<machine>_<user>/` for legacy clients of a pool machine; see `MachinePath`.
///
/// @param hosts the portal's host names in lower case, including this node's IP addresses
/// @param contentDomain the parent domain of the sessions' host names, such as `localhost`
/// @param services the services' host names. The host names of the portal and of sessions take precedence
/// @param contentHost the host for editors, which exists only if `contentDomain` is empty
public record Addresses(
        Set<String> hosts,
        Optional<String> contentDomain,
        ServiceAddresses services,
        Optional<ContentHost> contentHost) {
    /// The path prefix that Carrel reserves for itself on a session's host name.
    public static final String RESERVED_PREFIX = "/.carrel";

    public static final String SESSION_PREFIX = "/s/";
    public static final String SERVICE_PREFIX = "/service/";
    /// The path prefix for WebSocket connections to TCP fronts.
    public static final String FRONT_PREFIX = "/rserve/";
    /// The path prefix of the editors' shared scripts: on the `scriptHost`, or in path mode on the portal's host.
    public static final String SCRIPT_PREFIX = RESERVED_PREFIX + "/scripts/";
    /// The path that combines the event streams of all tabs of one web origin.
    public static final String EVENTS_PATH = RESERVED_PREFIX + "/events";

    /// On the content host, the combined stream belongs to no session. Each stream in it is located separately.
    private static final Destination CONTENT_HOST_EVENTS = new Destination.SessionResource(
            new SessionId("a".repeat(SessionId.LENGTH)), "", Origin.CONTENT_HOST, "/events");

    public Addresses {
        hosts = Set.copyOf(hosts);
    }

    public Addresses(Set<String> hosts, Optional<String> contentDomain) {
        this(hosts, contentDomain, ServiceAddresses.NONE, Optional.empty());
    }

    public Addresses with(ServiceAddresses other) {
        return new Addresses(hosts, contentDomain, other, contentHost);
    }

    public Addresses with(ContentHost other) {
        return new Addresses(hosts, contentDomain, services, Optional.of(other));
    }

    /// Returns whether Carrel serves the given host name.
    /// @param host the host name in lower case, without a port
    public boolean servesHost(String host) {
        return hosts.contains(host)
                || originOf(host).isPresent()
                || services.serviceAt(host).isPresent()
                || isScriptHost(host)
                || isContentHost(host);
    }

    private boolean isContentHost(String host) {
        return contentHost.isPresent() && contentHost.get().name().equals(host);
    }

    /// Returns the content host and its port, if the session's owner opens the session there. A browser that
    /// reaches the portal by IP address may be unable to resolve the name, so it gets path mode.
    /// @param authority the host and port of the browser's current request
    public Optional<String> contentAuthority(Session session, String authority) {
        return contentHost
                .filter(it -> it.serves(session) && !isIpAddress(hostIn(authority)))
                .map(it -> it.name() + portIn(authority));
    }

    /// Returns the host name that serves shared scripts to sessions with their own host names. There is none below
    /// `localhost`, because browsers treat each `<id>.localhost` as a separate site with a separate cache.
    public Optional<String> scriptHost() {
        return contentDomain.filter(domain -> domain.contains(".")).map(domain -> "carrel-scripts." + domain);
    }

    private boolean isScriptHost(String host) {
        return scriptHost().filter(host::equals).isPresent();
    }

    /// Resolves a request URL to its destination. If a session or service has its own host name, its path on the
    /// portal's host only redirects there.
    /// @param host the host name in lower case, without a port
    /// @param authority the host and port that the browser uses
    /// @param path the path as sent. The parser has already rejected `..` and control characters
    /// @param query the query string without `?`
    public Destination locate(String host, String authority, String path, String query) {
        Optional<SessionId> own = originOf(host);
        if (own.isPresent()) return onOwnOrigin(own.get(), path);
        if (isContentHost(host)) return onContentHost(host, authority, path, query);
        if (path.startsWith(SCRIPT_PREFIX) && (hosts.contains(host) ? !hasOwnOrigins(host) : isScriptHost(host)))
            return new Destination.SharedScript(path.substring(SCRIPT_PREFIX.length()));
        if (!hosts.contains(host))
            return services.serviceAt(host)
                    .map(app -> onServiceHost(app, path))
                    .orElseGet(() ->
                            new Destination.Unroutable(421, "this server does not serve the requested host name"));
        if (path.startsWith(SERVICE_PREFIX)) return ofService(authority, path, query);
        if (path.startsWith(FRONT_PREFIX)) return atFront(path.substring(FRONT_PREFIX.length()));
        if (!path.startsWith(SESSION_PREFIX))
            return MachinePath.parse(path)
                    .map(machine -> ofMachine(machine, host, authority, path, query))
                    .orElseGet(Destination.Portal::new);
        return ofSession(Origin.BELOW_PORTAL, host, authority, path, query);
    }

    private Destination onContentHost(String host, String authority, String path, String query) {
        if (path.startsWith(SESSION_PREFIX)) return ofSession(Origin.CONTENT_HOST, host, authority, path, query);
        if (path.startsWith(SCRIPT_PREFIX)) return new Destination.SharedScript(path.substring(SCRIPT_PREFIX.length()));
        return path.equals(EVENTS_PATH) ? CONTENT_HOST_EVENTS : toPortal(authority);
    }

    private Destination toPortal(String authority) {
        return new Destination.Redirect(302, "//" + contentHost.orElseThrow().portal() + portIn(authority) + "/");
    }

    private Destination ofSession(Origin origin, String host, String authority, String path, String query) {
        int end = path.indexOf('/', SESSION_PREFIX.length());
        String id = end < 0 ? path.substring(SESSION_PREFIX.length()) : path.substring(SESSION_PREFIX.length(), end);
        if (!SessionId.isWellFormed(id))
            return origin.isOnPortalsHost()
                    ? new Destination.Unroutable(404, "session not found")
                    : toPortal(authority);
        if (end < 0) return new Destination.Redirect(308, path + "/" + (query.isEmpty() ? "" : "?" + query));
        if (hasOwnOrigins(host)) return redirectToOrigin(new SessionId(id), authority, path.substring(end), query);
        return locateInSession(new SessionId(id), SESSION_PREFIX + id, origin, path);
    }

    private Destination ofMachine(MachinePath machine, String host, String authority, String path, String query) {
        String rest = path.substring(machine.prefix().length());
        if (rest.isEmpty()) return new Destination.Redirect(308, path + "/" + (query.isEmpty() ? "" : "?" + query));
        if (hasOwnOrigins(host)) return redirectToOrigin(machine.session(), authority, rest, query);
        return locateInSession(machine.session(), machine.prefix(), Origin.BELOW_PORTAL, path);
    }

    private static Destination atFront(String name) {
        return AppId.isWellFormed(name)
                ? new Destination.AtFront(name)
                : new Destination.Unroutable(
                        404, "service not found; the address must have the form " + FRONT_PREFIX + "<app>");
    }

    private static Destination onServiceHost(AppId app, String path) {
        if (path.equals(RESERVED_PREFIX)) return new Destination.Redirect(308, RESERVED_PREFIX + "/");
        if (path.startsWith(RESERVED_PREFIX + "/"))
            return new Destination.ServiceResource(app, path.substring(RESERVED_PREFIX.length()));
        return new Destination.OfService(app, "", true, false);
    }

    private Destination ofService(String authority, String path, String query) {
        int end = path.indexOf('/', SERVICE_PREFIX.length());
        String app = end < 0 ? path.substring(SERVICE_PREFIX.length()) : path.substring(SERVICE_PREFIX.length(), end);
        if (!AppId.isWellFormed(app)) return new Destination.Unroutable(404, "service not found");
        if (end < 0) return new Destination.Redirect(308, path + "/" + (query.isEmpty() ? "" : "?" + query));
        AppId id = new AppId(app);
        Optional<String> own = services.hostOf(id);
        if (own.isPresent()) {
            String target = path.substring(end) + (query.isEmpty() ? "" : "?" + query);
            return new Destination.Redirect(307, "//" + own.get() + portIn(authority) + target);
        }
        return new Destination.OfService(
                id, SERVICE_PREFIX + app, false, !services.trusted().contains(id));
    }

    /// Extracts the session ID from a host name of the form `<id>.<contentDomain>`. Returns empty for any other
    /// host name.
    public Optional<SessionId> originOf(String host) {
        return contentDomain
                .filter(domain -> host.length() == SessionId.LENGTH + 1 + domain.length()
                        && host.charAt(SessionId.LENGTH) == '.'
                        && host.endsWith(domain)
                        && SessionId.isWellFormed(host.substring(0, SessionId.LENGTH)))
                .map(domain -> new SessionId(host.substring(0, SessionId.LENGTH)));
    }

    /// Returns the URL of a session for a user who reaches the portal at the given authority.
    /// @param authority the host and port that the user's browser uses for the portal
    public String addressOf(Session session, ProxyRules rules, String scheme, String authority) {
        return contentAuthority(session, authority)
                .map(it -> scheme + "://" + it + SESSION_PREFIX + session.id() + "/")
                .orElseGet(() -> addressOf(session.id(), rules, scheme, authority));
    }

    String addressOf(SessionId id, ProxyRules rules, String scheme, String authority) {
        String keptPath = rules.prefix() == ProxyRules.Prefix.KEEP ? SESSION_PREFIX + id + "/" : "/";
        if (!hasOwnOrigins(hostIn(authority))) return SESSION_PREFIX + id + "/";
        return originFor(id, scheme, authority) + keptPath;
    }

    /// Returns the URL of a document, which ends with a slash.
    public String addressOfDocument(SessionId id, String scheme, String authority) {
        return (hasOwnOrigins(hostIn(authority)) ? originFor(id, scheme, authority) : SESSION_PREFIX + id) + "/";
    }

    /// Returns a session's web origin (scheme, host and port). Call this method only if `hasOwnOrigins` returns
    /// true.
    public String originFor(SessionId id, String scheme, String authority) {
        return scheme + "://" + id + "." + contentDomain.orElseThrow() + portIn(authority);
    }

    /// The inverse of [#originFor]. Another scheme or port is another origin, which a different server may own.
    public Optional<SessionId> idOfOrigin(String origin, String scheme, String authority) {
        return originOf(hostIn(origin.substring(origin.lastIndexOf('/') + 1)))
                .filter(id -> originFor(id, scheme, authority).equals(origin));
    }

    /// Returns whether each session gets its own host name. Returns false if the browser reaches the portal by IP
    /// address. In that case, `<id>.localhost` would lead to the browser's machine and not to the server.
    public boolean hasOwnOrigins(String portalHost) {
        return contentDomain.isPresent() && !isIpAddress(portalHost);
    }

    /// Returns whether only Carrel's own scripts run on the portal's web origin (ADR 12).
    public boolean isPortalIsolated(String authority) {
        return hasOwnOrigins(hostIn(authority)) && services.hosts().keySet().containsAll(services.trusted());
    }

    public static String hostIn(String authority) {
        int colon = portColon(authority);
        return colon < 0 ? authority : authority.substring(0, colon);
    }

    /// Returns the port with its leading colon, or an empty string if the authority has no port.
    public static String portIn(String authority) {
        int colon = portColon(authority);
        return colon < 0 ? "" : authority.substring(colon);
    }

    public static boolean isIpAddress(String host) {
        if (host.startsWith("[")) return true;
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) return false;
        }
        return true;
    }

    private Destination redirectToOrigin(SessionId id, String authority, String rest, String query) {
        String origin = "//" + id + "." + contentDomain.orElseThrow() + portIn(authority);
        return new Destination.Redirect(307, origin + rest + (query.isEmpty() ? "" : "?" + query));
    }

    private static int portColon(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? colon : -1;
    }

    private Destination onOwnOrigin(SessionId id, String path) {
        String prefix = SESSION_PREFIX + id;
        if (path.equals(prefix)) return new Destination.Redirect(308, prefix + "/");
        if (path.startsWith(prefix + "/")) return locateInSession(id, prefix, new Origin.OfSession(id), path);
        return locateInSession(id, "", new Origin.OfSession(id), path);
    }

    private static Destination locateInSession(SessionId id, String prefix, Origin origin, String path) {
        if (!path.startsWith(RESERVED_PREFIX, prefix.length())) return new Destination.InSession(id, prefix, origin);
        String rest = path.substring(prefix.length());
        if (rest.equals(RESERVED_PREFIX)) return new Destination.Redirect(308, prefix + RESERVED_PREFIX + "/");
        if (rest.startsWith(RESERVED_PREFIX + "/"))
            return new Destination.SessionResource(id, prefix, origin, rest.substring(RESERVED_PREFIX.length()));
        return new Destination.InSession(id, prefix, origin);
    }
}
