package org.carrel.feature.pools.inside;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/// Whether EC2 takes this machine back, which it says about two minutes before. Source: EC2 user guide, "Spot Instance
/// interruption notices"; it advises to ask every five seconds.
public final class SpotNotice {
    public static final URI EC2 = URI.create("http://169.254.169.254");
    private static final int PATIENCE_MILLIS = 1_000;
    private static final int TOKEN_MOST = 1_024;

    private final URI metadata;

    /// @param metadata where the machine asks about itself
    public SpotNotice(URI metadata) {
        this.metadata = metadata;
    }

    /// False too when nobody answers.
    public boolean isGiven() {
        try {
            HttpURLConnection proof = ask("/latest/api/token", "PUT", "X-aws-ec2-metadata-token-ttl-seconds", "60");
            String token = new String(proof.getInputStream().readNBytes(TOKEN_MOST), StandardCharsets.US_ASCII);
            return ask("/latest/meta-data/spot/instance-action", "GET", "X-aws-ec2-metadata-token", token)
                            .getResponseCode()
                    == 200;
        } catch (IOException silent) {
            return false;
        }
    }

    private HttpURLConnection ask(String path, String method, String header, String value) throws IOException {
        HttpURLConnection asked =
                (HttpURLConnection) metadata.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
        asked.setConnectTimeout(PATIENCE_MILLIS);
        asked.setReadTimeout(PATIENCE_MILLIS);
        asked.setRequestMethod(method);
        asked.setRequestProperty(header, value);
        return asked;
    }
}
