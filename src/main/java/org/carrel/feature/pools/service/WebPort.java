package org.carrel.feature.pools.service;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;

/// The web server of a machine.
public final class WebPort {
    private static final int PATIENCE_MILLIS = (int) Duration.ofSeconds(5).toMillis();

    private WebPort() {}

    /// Whether it truly answers: any whole answer but a failure of its own. A port that only accepts, or a
    /// proxy in front of nothing (502), isn't enough.
    public static boolean answers(InetSocketAddress web) {
        String host = web.getAddress().getHostAddress();
        try {
            URI page = new URI("http", null, host, web.getPort(), "/", null, null);
            HttpURLConnection asked = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
            asked.setInstanceFollowRedirects(false);
            asked.setConnectTimeout(PATIENCE_MILLIS);
            asked.setReadTimeout(PATIENCE_MILLIS);
            try {
                int status = asked.getResponseCode();
                return status >= 200 && status < 500;
            } finally {
                asked.disconnect();
            }
        } catch (IOException | java.net.URISyntaxException silent) {
            return false;
        }
    }
}
