package org.carrel.domain.kind;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/// Specifies how the proxy rewrites requests for one app kind. The workload is the program that runs in a session.
/// @param prefix whether the workload sees the path prefix `/s/<id>`
/// @param host the value that the workload sees in the `Host` header
/// @param marked identifies WebSockets on which only some messages are user input
/// @param withheld the names of cookies that only Carrel and the workload exchange. These cookies are never forwarded
///     from or to a browser
/// @param polls identifies the requests that the app's pages send automatically
/// @param rootPath the header that gives the workload its public base path. If the session has its own host name, that
///     path is `/`
/// @param signOut the workload's own sign-out path. A POST request to this path signs the user out of Carrel
/// @param ignoresWebSocketInput whether no WebSocket message counts as user input. The toolbar then reports the input
/// @param keepAliveBytes the size up to which WebSocket data is a keep-alive message, and not user input
/// @param sharedScripts the directories, without the session's prefix, whose scripts browsers may reuse in other
///     sessions. These scripts must keep working after a redirect to another host (ADR 101)
public record ProxyRules(
        Prefix prefix,
        Host host,
        Optional<InputMarker> marked,
        Set<String> withheld,
        Optional<Polls> polls,
        Optional<String> rootPath,
        Optional<String> signOut,
        boolean ignoresWebSocketInput,
        int keepAliveBytes,
        Set<String> sharedScripts) {
    public enum Prefix {
        /// The proxy removes the path prefix `/s/<id>`, because the app expects to be served at `/`. Shiny
        /// would otherwise respond with 404.
        STRIP,
        /// The proxy keeps the path prefix `/s/<id>`, because the app uses it as its base URL. Jupyter would
        /// otherwise respond with 404.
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
    /// its header matches. If a poll opens a WebSocket, no message on that WebSocket is user input.
    /// @param paths the polling paths, without the session's prefix. A path that ends with a slash also matches all
    ///     paths below it
    /// @param header the name of a header that marks a poll when it has the given value
    public record Polls(Set<String> paths, String header, String value) {
        public static final int MAX_PATHS = 16;

        public Polls {
            paths = Set.copyOf(paths);
            require(paths.size() <= MAX_PATHS, "at most " + MAX_PATHS + " polling paths are allowed");
        }

        public boolean includes(String path) {
            for (String poll : paths) if (poll.endsWith("/") ? path.startsWith(poll) : path.equals(poll)) return true;
            return false;
        }
    }

    public static final int MAX_WITHHELD_COOKIES = 32;
    public static final int MAX_SCRIPT_DIRECTORIES = 16;

    public ProxyRules {
        withheld = Set.copyOf(withheld);
        require(
                withheld.size() <= MAX_WITHHELD_COOKIES,
                "at most " + MAX_WITHHELD_COOKIES + " cookies can be withheld from an app");
        sharedScripts = Set.copyOf(sharedScripts);
        require(
                sharedScripts.size() <= MAX_SCRIPT_DIRECTORIES,
                "at most " + MAX_SCRIPT_DIRECTORIES + " script directories are allowed");
    }

    public ProxyRules(
            Prefix prefix,
            Host host,
            Optional<InputMarker> marked,
            Set<String> withheld,
            Optional<Polls> polls,
            Optional<String> rootPath,
            Optional<String> signOut) {
        this(prefix, host, marked, withheld, polls, rootPath, signOut, false, 0, Set.of());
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
        return new ProxyRules(
                prefix,
                host,
                marked,
                Set.of(),
                polls,
                rootPath,
                Optional.empty(),
                ignoresWebSocketInput,
                keepAliveBytes,
                sharedScripts);
    }

    /// Returns the rules for a workload whose automatic WebSocket messages cannot be distinguished from user input.
    public ProxyRules withoutWebSocketInput() {
        return new ProxyRules(
                prefix, host, marked, withheld, polls, rootPath, signOut, true, keepAliveBytes, sharedScripts);
    }

    public ProxyRules withKeepAliveBytes(int bytes) {
        return new ProxyRules(
                prefix, host, marked, withheld, polls, rootPath, signOut, ignoresWebSocketInput, bytes, sharedScripts);
    }

    public ProxyRules withSharedScripts(String... directories) {
        return new ProxyRules(
                prefix,
                host,
                marked,
                withheld,
                polls,
                rootPath,
                signOut,
                ignoresWebSocketInput,
                keepAliveBytes,
                Set.of(directories));
    }

    /// Returns whether the path is the workload's own sign-in page. COMPAT(0.17.0): The page is named like the sign-out
    /// path, so the rules from an older node are enough to find it.
    public boolean isSignIn(String path) {
        return signOut.isPresent()
                && signOut.get().replace("sign-out", "sign-in").equals(path);
    }

    /// Returns whether other users may join a session that is served on the portal's host. The pages of an app
    /// without marked messages may contain the owner's code, which could act with a participant's permissions.
    public boolean allowsJoiningInPathMode() {
        return marked.isPresent();
    }

    /// Returns whether this much WebSocket data from a browser counts as user input.
    public boolean isWebSocketInput(long bytes) {
        return !ignoresWebSocketInput && bytes > keepAliveBytes;
    }

    /// Returns the first byte that marks a WebSocket message as user input, or empty if every message counts as
    /// user input.
    /// @param query the query string of the request that opened the WebSocket
    public OptionalInt inputLetter(String query) {
        return marked.filter(it -> it.query().equals(query)).stream()
                .mapToInt(InputMarker::letter)
                .findFirst();
    }

    public static final ProxyRules PLAIN = new ProxyRules(Prefix.STRIP, Host.PUBLIC);
}
