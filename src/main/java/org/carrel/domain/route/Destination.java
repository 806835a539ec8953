package org.carrel.domain.route;

import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;

/// The target to which a URL resolves, before the request is authenticated.
public sealed interface Destination {
    /// Carrel's own pages and API.
    record Portal() implements Destination {}

    /// The content that a session serves.
    /// @param prefix the path prefix that Carrel adds: `/s/<id>`, or empty if the session is served at the root of
    ///     its own host name
    record InSession(SessionId id, String prefix, Origin origin) implements Destination {
        public InSession(SessionId id, String prefix, boolean ownOrigin) {
            this(id, prefix, ownOrigin ? new Origin.OfSession(id) : Origin.BELOW_PORTAL);
        }

        /// Returns whether the host name belongs only to this session.
        public boolean ownOrigin() {
            return origin instanceof Origin.OfSession;
        }

        /// Returns the base path of the static files for Carrel's own pages on this host.
        public String staticBasePath() {
            return origin.isOnPortalsHost() ? "/web" : prefix + Addresses.RESERVED_PREFIX + "/web";
        }

        /// Returns the path without Carrel's prefix.
        public String stripPrefix(String path) {
            return path.startsWith(prefix) ? path.substring(prefix.length()) : path;
        }
    }

    /// Any replica of a service, on any node.
    /// @param prefix the path prefix that Carrel adds: `/service/<app>`, or empty on the service's own host
    /// @param ownOrigin whether the host name belongs only to this service
    /// @param sandboxed whether the service's pages must be isolated from the portal's web origin
    record OfService(AppId app, String prefix, boolean ownOrigin, boolean sandboxed) implements Destination {
        public Origin origin() {
            return ownOrigin ? new Origin.OfService(app) : Origin.PORTAL;
        }
    }

    /// A non-HTTP service that a client reaches through a WebSocket.
    /// @param name the ID or the kind of the app
    record AtFront(String name) implements Destination {}

    /// A resource that Carrel itself serves on a service's host: either the sign-in endpoint or an asset of
    /// Carrel's pages.
    /// @param path the path after `/.carrel`, starting with `/`
    record ServiceResource(AppId app, String path) implements Destination {}

    /// A resource that Carrel itself serves for a session, such as the toolbar, the sign-in endpoint or the
    /// session's status. These requests never reach the app.
    /// @param path the path after `/.carrel`, starting with `/`
    record SessionResource(SessionId id, String prefix, Origin origin, String path) implements Destination {
        public SessionResource(SessionId id, String prefix, boolean ownOrigin, String path) {
            this(id, prefix, ownOrigin ? new Origin.OfSession(id) : Origin.BELOW_PORTAL, path);
        }
    }

    /// An editor's script at the address that all sessions share.
    /// @param path the path after `Addresses.SCRIPT_PREFIX`
    record SharedScript(String path) implements Destination {}

    /// @param location a path, or a scheme-relative URL such as `//host:port/path`
    record Redirect(int status, String location) implements Destination {}

    record Unroutable(int status, String reason) implements Destination {}
}
