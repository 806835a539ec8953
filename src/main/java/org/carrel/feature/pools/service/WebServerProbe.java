package org.carrel.feature.pools.service;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;

/// Checks whether a pool machine's web server is up.
public final class WebServerProbe {
    private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(5).toMillis();

    private WebServerProbe() {}

    /// Returns whether the server sends an HTTP response with a status below 500. An open port is not sufficient,
    /// and neither is a proxy whose backend is down (502).
    public static boolean isResponding(InetSocketAddress web) {
        String host = web.getAddress().getHostAddress();
        try {
            URI page = new URI("http", null, host, web.getPort(), "/", null, null);
            HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try {
                int status = connection.getResponseCode();
                return status >= 200 && status < 500;
            } finally {
                connection.disconnect();
            }
        } catch (IOException | java.net.URISyntaxException failed) {
            return false;
        }
    }
}
