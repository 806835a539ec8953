package org.carrel.feature.alerts;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.carrel.base.yaml.InvalidValueException;

/// The format of the request body that a webhook expects.
public enum WebhookFormat {
    /// Sends the fields `text`, `event` and `node`. Slack and Mattermost display `text`.
    JSON,
    /// Sends only `text`, because Google Chat rejects unknown fields.
    TEXT,
    /// Sends an Adaptive Card in addition to the `JSON` fields. Without a card, a Teams workflow accepts the
    /// request but then fails.
    TEAMS;

    private static final List<String> NAMES = List.of("json", "text", "teams");

    /// Detects the format from the webhook's host name.
    public static WebhookFormat of(URI webhook) {
        String host = String.valueOf(webhook.getHost()).toLowerCase(Locale.ROOT);
        if (host.equals("chat.googleapis.com")) return TEXT;
        return host.endsWith(".logic.azure.com") || host.endsWith(".api.powerplatform.com") ? TEAMS : JSON;
    }

    static WebhookFormat parse(String text) {
        if (!NAMES.contains(text))
            throw new InvalidValueException("must be one of " + String.join(", ", NAMES), text, NAMES);
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
