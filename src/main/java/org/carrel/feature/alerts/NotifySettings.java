package org.carrel.feature.alerts;

import static org.carrel.base.yaml.ValueType.constantOf;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.Defaults;
import org.carrel.domain.user.MailAddress;

/// The settings for notifying administrators of alerts and of nodes that stop responding.
/// @param webhook the URL that receives a POST request with a JSON body
/// @param format the format of the JSON body
/// @param webhookAlerts whether the webhook receives alerts, in addition to the messages about outages
/// @param mail the recipients of notification emails
public record NotifySettings(
        Optional<URI> webhook, WebhookFormat format, boolean webhookAlerts, List<MailAddress> mail) {
    public static final NotifySettings NONE =
            new NotifySettings(Optional.empty(), WebhookFormat.JSON, false, List.of());

    private static final Pattern URL = Pattern.compile("https?://[^\\s/@]+(/\\S*)?");

    private static final Setting<Void> NOTIFY =
            Setting.of("notify", section()).scope(SettingScope.SHARED).help("Where Carrel sends alerts.");
    private static final Setting<URI> WEBHOOK = NOTIFY.declare("webhook", parsedBy(NotifySettings::webhook))
            .help("A webhook URL that Carrel calls when a node has been [unreachable for a"
                    + " minute](node-failures.md), and again when the node is back.");
    private static final Setting<Boolean> WEBHOOK_ALERTS = NOTIFY.declare("webhook-alerts", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_11, true)
            .help("If `true`, the webhook also receives all other [alerts](alerts.md).");
    private static final Setting<WebhookFormat> WEBHOOK_FORMAT = NOTIFY.declare(
                    "webhook-format", constantOf(WebhookFormat.class))
            .describeDefault("detected from the URL")
            .help("The format of webhook messages. `teams` adds the Adaptive Card that a Microsoft Teams"
                    + " workflow needs. `text` sends only the `text` field, for Google Chat. `json` sends the fields"
                    + " `text`, `event` and `node`, and is the default for all other services.");
    private static final Setting<List<MailAddress>> MAIL = NOTIFY.declare(
                    "mail", listOf(parsedBy(MailSettings::address)))
            .help("The email addresses that Carrel notifies of [alerts](alerts.md) and unreachable nodes, and"
                    + " again when the problem ends. This setting requires a [mail server](config.md#mail).");

    public static final SettingsSection<NotifySettings> SECTION = new SettingsSection<>(NOTIFY) {
        @Override
        protected Map<String, SettingScope> conditionalScopes(SettingsTree.Fields top) {
            // An agent must be able to report that the only gateway is down.
            return top.section(NOTIFY.key()).get(MAIL.key()).isPresent()
                    ? Map.of(MailSettings.MAIL.key(), SettingScope.SHARED)
                    : Map.of();
        }

        @Override
        protected NotifySettings read(SectionReader top, Path base, Settings core) {
            return NotifySettings.read(top.sectionOrEmpty(NOTIFY), top.has(MailSettings.MAIL), core.defaults());
        }
    };

    public NotifySettings {
        mail = List.copyOf(mail);
    }

    private static NotifySettings read(SectionReader section, boolean canSendMail, Defaults defaults) {
        Optional<URI> webhook = section.find(WEBHOOK);
        WebhookFormat format = section.find(WEBHOOK_FORMAT)
                .or(() -> webhook.map(WebhookFormat::of))
                .orElse(WebhookFormat.JSON);
        boolean alerts = section.find(WEBHOOK_ALERTS).orElse(webhook.isPresent() && WEBHOOK_ALERTS.defaultIn(defaults));
        List<MailAddress> mail = section.get(MAIL);
        if (!mail.isEmpty() && !canSendMail)
            section.error(
                    MAIL,
                    "requires a mail server; add `mail: {server:"
                            + " smtp://mail.lab.example, from: carrel@lab.example}`");
        section.rejectUnknownKeys();
        return new NotifySettings(webhook, format, alerts, mail);
    }

    private static URI webhook(String text) {
        if (!URL.matcher(text).matches())
            throw new InvalidValueException("must be a URL such as https://chat.lab.example/hooks/abc", text);
        return URI.create(text);
    }
}
