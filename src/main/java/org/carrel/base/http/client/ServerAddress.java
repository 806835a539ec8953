package org.carrel.base.http.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;

/// The address of the REST API, which is either an HTTP(S) URL or a local Unix socket.
public sealed interface ServerAddress {
    /// Returns the value for the `Host` header.
    String authority();

    /// Returns the address in the form in which a user would type it.
    String text();

    /// Resolves a path from a response to a URL that a browser can open.
    String absolute(String url);

    /// @param host the host name or IP address; an IPv6 address is enclosed in brackets
    record Web(boolean tls, String host, int port) implements ServerAddress {
        @Override
        public String authority() {
            return port == (tls ? 443 : 80) ? host : host + ":" + port;
        }

        @Override
        public String text() {
            return (tls ? "https://" : "http://") + authority();
        }

        @Override
        public String absolute(String url) {
            return url.startsWith("/") ? text() + url : url;
        }

        public boolean isLoopback() {
            return host.equals("localhost")
                    || host.endsWith(".localhost")
                    || host.equals("[::1]")
                    || host.startsWith("127.") && host.chars().allMatch(c -> c == '.' || c >= '0' && c <= '9');
        }
    }

    /// The node's local Unix socket, on which callers are identified by their UID.
    record Local(Path socket) implements ServerAddress {
        @Override
        public String authority() {
            return "localhost";
        }

        @Override
        public String text() {
            return "unix:" + socket;
        }

        @Override
        public String absolute(String url) {
            return url;
        }
    }

    /// @param url `http://host[:port]`, `https://host[:port]` or `unix:/path/of/socket`
    /// @throws IllegalArgumentException if the address is invalid; the message gives the reason
    static ServerAddress parse(String url) {
        if (url.startsWith("unix:/")) return new Local(Path.of(url.substring("unix:".length())));
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException bad) {
            throw new IllegalArgumentException("invalid server address \"" + url + "\": " + bad.getReason(), bad);
        }
        boolean tls = "https".equalsIgnoreCase(uri.getScheme());
        boolean plain = "http".equalsIgnoreCase(uri.getScheme());
        String path = uri.getRawPath();
        if (!tls && !plain
                || uri.getHost() == null
                || uri.getRawUserInfo() != null
                || uri.getRawQuery() != null
                || path != null && !path.isEmpty() && !path.equals("/"))
            throw new IllegalArgumentException("the server address must be a URL such as"
                    + " http://localhost:8080 or https://r.lab.example, not \"" + url + "\"");
        int port = uri.getPort() < 0 ? (tls ? 443 : 80) : uri.getPort();
        return new Web(tls, uri.getHost(), port);
    }
}
