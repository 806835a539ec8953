package org.carrel.feature.pools.inside;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/// Checks whether EC2 is about to reclaim this Spot Instance, which EC2 announces about two minutes in advance. Source:
/// EC2 user guide, "Spot Instance interruption notices", which recommends polling every five seconds.
/// @param metadata the URL of the instance metadata service
public record SpotNotice(URI metadata) {
    public static final URI EC2 = URI.create("http://169.254.169.254");
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int MAX_TOKEN_BYTES = 1_024;

    /// Returns whether a notice has been issued, or false if the metadata service does not respond.
    public boolean isIssued() {
        try {
            HttpURLConnection tokenRequest =
                    request("/latest/api/token", "PUT", "X-aws-ec2-metadata-token-ttl-seconds", "60");
            String token =
                    new String(tokenRequest.getInputStream().readNBytes(MAX_TOKEN_BYTES), StandardCharsets.US_ASCII);
            return request("/latest/meta-data/spot/instance-action", "GET", "X-aws-ec2-metadata-token", token)
                            .getResponseCode()
                    == 200;
        } catch (IOException failed) {
            return false;
        }
    }

    private HttpURLConnection request(String path, String method, String header, String value) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) metadata.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestMethod(method);
        connection.setRequestProperty(header, value);
        return connection;
    }
}
