package org.carrel.feature.alerts;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.SettingScope;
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
    public static final SettingsSection<NotifySettings> SECTION =
            new SettingsSection<>("notify.webhook", "notify.webhook-format", "notify.webhook-alerts", "notify.mail") {
                @Override
                protected Map<String, SettingScope> scopes(SettingsTree.Fields top) {
                    // An agent must be able to report that the only gateway is down.
                    return Map.of(
                            "notify",
                            SettingScope.SHARED,
                            "mail",
                            top.section("notify").get("mail").isPresent()
                                    ? SettingScope.SHARED
                                    : SettingScope.GATEWAYS);
                }

                @Override
                protected NotifySettings read(SectionReader top, Path base, Settings core) {
                    return NotifySettings.read(top.sectionOrEmpty("notify"), top.has("mail"), core.defaults());
                }
            };

    private static final Pattern WEBHOOK = Pattern.compile("https?://[^\\s/@]+(/\\S*)?");

    public NotifySettings {
        mail = List.copyOf(mail);
    }

    private static NotifySettings read(SectionReader section, boolean canSendMail, Defaults defaults) {
        Optional<URI> webhook = section.value("webhook", NotifySettings::webhook);
        WebhookFormat format = section.value("webhook-format", WebhookFormat::parse)
                .or(() -> webhook.map(WebhookFormat::of))
                .orElse(WebhookFormat.JSON);
        boolean alerts = section.flag("webhook-alerts", webhook.isPresent() && defaults.isAtLeast(Defaults.V0_11));
        List<MailAddress> mail = section.list("mail", MailSettings::address).orElse(List.of());
        if (!mail.isEmpty() && !canSendMail)
            section.error(
                    "mail",
                    "requires a mail server; add `mail: {server:"
                            + " smtp://mail.lab.example, from: carrel@lab.example}`");
        section.rejectUnknownKeys();
        return new NotifySettings(webhook, format, alerts, mail);
    }

    private static URI webhook(String text) {
        if (!WEBHOOK.matcher(text).matches())
            throw new InvalidValueException("must be a URL such as https://chat.lab.example/hooks/abc", text);
        return URI.create(text);
    }
}
