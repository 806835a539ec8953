package org.carrel.base.http.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/// An HTTP proxy that tunnels connections with `CONNECT` (RFC 9110, section 9.3.6).
/// @param authorization the `Proxy-Authorization` value, if the proxy's URL contains credentials
public record WebProxy(String host, int port, Optional<String> authorization) {
    private static final int DEFAULT_PORT = 3128;

    /// @param url `http://[user:password@]host[:port]`, where `http://` is optional
    public static WebProxy parse(String url) {
        try {
            URI uri = new URI(url.contains("://") ? url : "http://" + url);
            if ("http".equalsIgnoreCase(uri.getScheme()) && uri.getHost() != null)
                return new WebProxy(
                        uri.getHost(),
                        uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort(),
                        Optional.ofNullable(uri.getUserInfo())
                                .map(user -> "Basic "
                                        + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8))));
        } catch (URISyntaxException malformed) {
            // Throw the exception below instead, because this one's message may contain a password.
        }
        throw new IllegalArgumentException(
                "The proxy address must have the form http://host:port. HTTPS proxies are not supported.");
    }

    /// Finds the proxy in the conventional environment variables: `https_proxy` or `http_proxy` depending on the
    /// target, and then `all_proxy`. Hosts listed in `no_proxy` use no proxy.
    public static Optional<WebProxy> ofEnvironment(
            Function<String, Optional<String>> variable, ServerAddress.Web target) {
        Function<String, Optional<String>> either =
                name -> variable.apply(name).or(() -> variable.apply(name.toUpperCase(Locale.ROOT)));
        if (either.apply("no_proxy")
                .filter(list -> matchesNoProxy(list, target.host()))
                .isPresent()) return Optional.empty();
        // Ignore upper-case HTTP_PROXY, because under a web server it can come from a request header (httpoxy).
        return (target.tls() ? either.apply("https_proxy") : variable.apply("http_proxy"))
                .or(() -> either.apply("all_proxy"))
                .map(WebProxy::parse);
    }

    private static boolean matchesNoProxy(String list, String host) {
        for (String entry : list.toLowerCase(Locale.ROOT).split(",")) {
            String domain = entry.strip();
            if (domain.startsWith(".")) domain = domain.substring(1);
            if (domain.equals("*") || !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain)))
                return true;
        }
        return false;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
