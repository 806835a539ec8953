package org.carrel.feature.alerts;

import java.net.URI;
import java.util.Locale;

/// The format of the request body that a webhook expects.
public enum WebhookFormat {
    /// Sends the fields `text`, `event` and `node`. Slack and Mattermost display `text`.
    JSON,
    /// Sends only `text`, because Google Chat rejects unknown fields.
    TEXT,
    /// Sends an Adaptive Card in addition to the `JSON` fields. Without a card, a Teams workflow accepts the
    /// request but then fails.
    TEAMS;

    /// Detects the format from the webhook's host name.
    public static WebhookFormat of(URI webhook) {
        String host = String.valueOf(webhook.getHost()).toLowerCase(Locale.ROOT);
        if (host.equals("chat.googleapis.com")) return TEXT;
        return host.endsWith(".logic.azure.com") || host.endsWith(".api.powerplatform.com") ? TEAMS : JSON;
    }
}
