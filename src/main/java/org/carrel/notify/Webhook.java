package org.carrel.notify;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.carrel.api.Json;

/// Posts messages as JSON to an address of the settings, and to no other: redirections aren't followed.
public final class Webhook implements Notifier.Channel {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final URI address;

    public Webhook(URI address) {
        this.address = address;
    }

    @Override
    public void send(Notification notification) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address)
                .timeout(PATIENCE)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofByteArray(Json.bytes(notification)))
                .build();
        // rarely used, so nothing of it is kept
        try (HttpClient client =
                HttpClient.newBuilder().connectTimeout(PATIENCE).build()) {
            int status = client.send(request, BodyHandlers.discarding()).statusCode();
            if (status / 100 != 2) throw new IOException("the webhook returned HTTP status " + status);
        }
    }
}
