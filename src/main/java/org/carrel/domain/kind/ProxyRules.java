package org.carrel.domain.kind;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// Specifies how the proxy rewrites requests to the sessions of an app kind.
/// @param prefix whether the workload sees the path prefix `/s/<id>`
/// @param host the value that the workload sees in the HTTP Host header
/// @param marked identifies WebSockets on which only some messages are user input
/// @param withheld the names of cookies that only Carrel and the workload exchange. These cookies are never forwarded
///     from or to a browser
/// @param polls identifies the requests that the app's pages send automatically
/// @param rootPath the header that gives the workload its public base path, which is `/` on a session origin
/// @param signOut the path, as the workload sees it, to which the app's pages post to sign out. Carrel handles such a
///     request as its own sign-out
public record ProxyRules(
        Prefix prefix,
        Host host,
        Optional<InputMarker> marked,
        Set<String> withheld,
        Optional<Polls> polls,
        Optional<String> rootPath,
        Optional<String> signOut) {
    public enum Prefix {
        /// The prefix is removed, because the workload is served at `/`. Shiny would otherwise respond with
        /// 404.
        STRIP,
        /// The prefix is kept, because it is the workload's base URL. Jupyter would otherwise respond with 404.
        KEEP
    }

    public enum Host {
        /// The workload sees the host name from the browser's address bar.
        PUBLIC,
        /// The workload sees `localhost`. Servers such as Jupyter reject other host names when they listen on a
        /// loopback address.
        LOCALHOST
    }

    /// Identifies user input on a WebSocket that also carries automatic messages.
    /// @param query the query string of the request that opens the WebSocket
    /// @param letter the first byte of every message that is user input
    public record InputMarker(String query, char letter) {}

    /// Identifies the requests that a page sends without user activity. A request is a poll if either its path or
    /// its header matches.
    /// @param paths the polling paths, as the workload sees them
    /// @param header the name of a header that marks a poll when it has the given value
    public record Polls(Set<String> paths, String header, String value) {
        public static final int MAX_PATHS = 16;

        public Polls {
            paths = Set.copyOf(paths);
            require(paths.size() <= MAX_PATHS, "at most " + MAX_PATHS + " polling paths are allowed");
        }
    }

    public static final int MAX_WITHHELD_COOKIES = 32;

    public ProxyRules {
        withheld = Set.copyOf(withheld);
        require(
                withheld.size() <= MAX_WITHHELD_COOKIES,
                "at most " + MAX_WITHHELD_COOKIES + " cookies can be withheld from an app");
    }

    public ProxyRules(Prefix prefix, Host host, Optional<InputMarker> marked) {
        this(prefix, host, marked, Set.of(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    public ProxyRules(Prefix prefix, Host host) {
        this(prefix, host, Optional.empty());
    }

    /// Returns the rules for a workload that authenticates users itself or needs no authentication. All cookies are
    /// passed to and from the browser.
    public ProxyRules withoutSignOn() {
        return new ProxyRules(prefix, host, marked, Set.of(), polls, rootPath, Optional.empty());
    }

    /// Returns the first byte of user input messages on a WebSocket that was opened with the given query. Returns
    /// empty if every message counts as user input.
    public OptionalInt inputLetter(String query) {
        return marked.filter(it -> it.query().equals(query)).stream()
                .mapToInt(InputMarker::letter)
                .findFirst();
    }

    public static final ProxyRules PLAIN = new ProxyRules(Prefix.STRIP, Host.PUBLIC);
}
