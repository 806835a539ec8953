package org.carrel.feature.alerts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.Mailer;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.user.MailAddress;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;

/// Notifies administrators by webhook or email when a node stops responding.
public final class AlertsFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(NotifySettings.SECTION);
    }

    @Override
    public Startup open(NodeContext node) {
        return running -> {
            List<Notifier.Channel> channels = channels(node.settings);
            if (!channels.isEmpty() && node.clusterKey.isPresent())
                node.closer.add(
                        new Notifier(node.settings.node().name(), running.cluster().views, channels, node.time));
        };
    }

    private static List<Notifier.Channel> channels(Settings settings) throws IOException {
        NotifySettings notify = settings.of(NotifySettings.SECTION);
        List<Notifier.Channel> channels = new ArrayList<>();
        notify.webhook().ifPresent(address -> channels.add(new Webhook(address, notify.format())));
        if (settings.operations().mail().isEmpty()) return channels;
        Mailer mailer = Mailer.create(settings.operations().mail().get());
        // Use one channel per recipient, so that an invalid address does not block the others.
        for (MailAddress to : notify.mail())
            channels.add(notification -> mailer.send(new Mail(to, notification.subject(), notification.text())));
        return channels;
    }
}
