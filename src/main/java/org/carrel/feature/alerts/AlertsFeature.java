package org.carrel.feature.alerts;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.mail.Mail;
import org.carrel.config.SettingsSection;
import org.carrel.domain.machine.NodeName;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.server.health.NodeAlerts;

/// Notifies administrators of alerts and of nodes that stop responding, and counts the alerts in a metric.
public final class AlertsFeature implements Feature {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(15);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(1);

    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(NotifySettings.SECTION);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        NotifySettings settings = node.settings.of(NotifySettings.SECTION);
        List<Recipient> recipients = new ArrayList<>();
        if (settings.webhookAlerts() || node.clusterKey.isPresent())
            settings.webhook()
                    .ifPresent(address -> recipients.add(new Recipient(
                            "notify.webhook",
                            address.toString(),
                            settings.webhookAlerts(),
                            new Webhook(address, settings.format()))));
        // Use one channel per recipient, so that an invalid address does not block the others.
        node.mail.ifPresent(queue -> settings.mail().forEach(to -> {
            Channel channel = notification -> queue.send(new Mail(to, notification.subject(), notification.text()));
            recipients.add(new Recipient(to.value(), to.value(), true, channel));
        }));
        recipients.forEach(it -> node.extensions.provide(AlertSource.class, it));

        NodeName me = node.settings.node().name();
        var notifier = new AlertNotifier(me, node.settings.portal(), node.store, recipients, node.time.instant());
        return running -> {
            var poller = new AlertPoller(
                    () -> node.extensions.require(NodeAlerts.class).allSources(),
                    running.cluster()::isGateway,
                    node.time);
            running.sessions().metrics.gauges("carrel.alerts", "Current number of alerts", () -> count(poller));
            if (recipients.isEmpty()) notifier.withdraw(node.time.instant());
            else {
                boolean polls = recipients.stream().anyMatch(it -> it.wantsAlerts);
                Loop loop = Loop.every(
                        "alerts",
                        POLL_INTERVAL,
                        () -> notifier.update(
                                polls ? poller.poll(POLL_TIMEOUT) : new AlertPoller.Result(List.of(), true),
                                running.cluster().views.current(),
                                node.time.instant()));
                node.closer.add(loop::stop);
                loop.startAfter(Trigger.event(running.awaitSharedState()));
            }
        };
    }

    private static Map<Map<String, String>, Long> count(AlertPoller poller) {
        return poller.poll(SCRAPE_TIMEOUT).alerts().stream()
                .collect(Collectors.groupingBy(
                        it -> Map.of("kind", it.key(), "severity", it.severity().word()), Collectors.counting()));
    }
}
