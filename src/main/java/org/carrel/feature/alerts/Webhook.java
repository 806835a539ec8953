package org.carrel.feature.alerts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.base.json.Json;

/// Posts notifications as JSON to the URL in the settings. Redirects are not followed.
record Webhook(URI address, WebhookFormat format) implements Channel {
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
        String text = withoutMarkup(notification.text());
        if (format == WebhookFormat.TEXT) return Map.of("text", text);
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("text", text);
        body.put("event", notification.event());
        body.put("node", notification.node());
        // Teams gets the plain fields too, because custom workflows on the same hosts read them.
        body.putAll(
                format == WebhookFormat.TEAMS
                        ? Map.of("type", "message", "attachments", List.of(adaptiveCard(text)))
                        : notification.details());
        return body;
    }

    /// Alerts quote file names and the output of apps. Such text must not mention a whole channel or disguise a link.
    private static String withoutMarkup(String text) {
        return text.replace('<', '‹').replace('>', '›').replace("](", "] (").replaceAll("\\B@", "@ ");
    }

    private static Map<String, Object> adaptiveCard(String text) {
        Map<String, Object> block = Map.of("type", "TextBlock", "text", text, "wrap", true);
        Map<String, Object> card = Map.of("type", "AdaptiveCard", "version", "1.2", "body", List.of(block));
        return Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card);
    }
}
