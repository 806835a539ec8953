package org.carrel.feature.alerts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.base.json.Json;

/// Posts notifications as JSON to the URL in the settings. Redirects are not followed.
public record Webhook(URI address, WebhookFormat format) implements Notifier.Channel {
    @Override
    public void send(Notification notification) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(address)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofByteArray(Json.bytes(body(notification))))
                .build();
        int status = new OutboundHttp(Optional.empty()).send(request).statusCode();
        if (status / 100 != 2) throw new IOException("the webhook returned HTTP status " + status);
    }

    Object body(Notification notification) {
        return switch (format) {
            case JSON -> notification;
            case TEXT -> Map.of("text", notification.text());
            // Keep the plain fields too, because custom workflows on the same hosts as Teams read them.
            case TEAMS ->
                Map.of(
                        "text", notification.text(),
                        "event", notification.event(),
                        "node", notification.node(),
                        "type", "message",
                        "attachments", List.of(adaptiveCard(notification.text())));
        };
    }

    private static Map<String, Object> adaptiveCard(String text) {
        Map<String, Object> block = Map.of("type", "TextBlock", "text", text, "wrap", true);
        Map<String, Object> card = Map.of("type", "AdaptiveCard", "version", "1.2", "body", List.of(block));
        return Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card);
    }
}
