package org.carrel.feature.pools.service;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URL;
import java.time.Duration;
import org.carrel.feature.pools.engine.MachineDetails;

/// Checks whether a pool machine's web server is up.
public final class WebServerProbe {
    private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(5).toMillis();

    private WebServerProbe() {}

    /// Returns whether the server sends an HTTP response with a status below 500. An open port is not sufficient,
    /// and neither is a proxy whose backend is down (502).
    public static boolean isResponding(InetSocketAddress web) {
        try {
            HttpURLConnection connection = connect(web, "/");
            try {
                int status = connection.getResponseCode();
                return status >= 200 && status < 500;
            } finally {
                connection.disconnect();
            }
        } catch (IOException | IllegalArgumentException failed) {
            return false;
        }
    }

    /// Prepares a request to a pool machine. The request uses no proxy and follows no redirects.
    static HttpURLConnection connect(InetSocketAddress machine, String path) throws IOException {
        URL url = MachineDetails.uri(machine, path).toURL();
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }
}
