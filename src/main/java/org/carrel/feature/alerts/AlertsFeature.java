package org.carrel.feature.alerts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.carrel.config.Settings;
import org.carrel.domain.user.MailAddress;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.Mailer;

/// The ways by which administrators hear of something.
public final class AlertsFeature {
    private AlertsFeature() {}

    public static List<Notifier.Channel> channels(Settings settings) throws IOException {
        List<Notifier.Channel> channels = new ArrayList<>();
        settings.notification()
                .webhook()
                .ifPresent(address -> channels.add(
                        new Webhook(address, settings.notification().format())));
        if (settings.mail().isEmpty()) return channels;
        Mailer mailer = Mailer.through(settings.mail().get());
        // each a channel, so that a wrong address keeps nobody else from being told
        for (MailAddress to : settings.notification().mail())
            channels.add(notification -> mailer.send(new Mail(to, notification.subject(), notification.text())));
        return channels;
    }
}
