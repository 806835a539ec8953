package org.carrel.feature.alerts;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Digests;
import org.carrel.domain.machine.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An email address or a webhook that receives alerts. Decides when this node may send to it. Only `activeAlerts`
/// may be called from other threads.
final class Recipient implements AlertSource {
    private static final AlertType UNDELIVERED = AlertType.warning(
                    "notify.undelivered",
                    "could not send a notification to {recipient}",
                    "find the cause in Carrel's log, and check the settings `notify`"
                            + " and `mail`. Carrel retries automatically")
            .per("recipient")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(Recipient.class);
    /// How long a change waits for related changes, such as the reports of other nodes.
    private static final Duration GROUPING_DELAY = Duration.ofSeconds(10);
    private static final Duration MIN_PAUSE = Duration.ofMinutes(1);
    static final Duration MAX_PAUSE = Duration.ofMinutes(15);

    private static final int MAX_QUEUED = 200;

    final String id;
    final boolean wantsAlerts;
    private final Deque<Notification> queued = new ArrayDeque<>();
    private final String name;
    private final Channel channel;
    private Optional<Instant> changedSince = Optional.empty();
    private Instant pauseEnd = Instant.MIN;
    private Duration pause = MIN_PAUSE;
    private volatile boolean hasFailed;

    /// @param name is shown in the log and in alerts
    /// @param address is stored only as a digest, because the URL of a webhook is a secret
    /// @param wantsAlerts false if the recipient receives only outages
    Recipient(String name, String address, boolean wantsAlerts, Channel channel) {
        this.id = HexFormat.of().formatHex(Digests.sha256(address));
        this.name = name;
        this.wantsAlerts = wantsAlerts;
        this.channel = channel;
    }

    /// Returns false during the pause after a failure, in which another node may try.
    boolean isAvailable(Instant now) {
        return !hasFailed || !now.isBefore(pauseEnd);
    }

    void recordUpToDate() {
        changedSince = Optional.empty();
        if (queued.isEmpty()) hasFailed = false;
    }

    /// Adds a message that is not grouped with others. A full queue drops its oldest message.
    void enqueue(Notification notification) {
        if (queued.size() == MAX_QUEUED) queued.removeFirst();
        queued.add(notification);
    }

    void sendQueued(Instant now) throws InterruptedException {
        while (!queued.isEmpty() && isAvailable(now) && send(queued.getFirst(), now)) queued.removeFirst();
    }

    /// @return whether the notification was delivered
    boolean sendIfDue(Notification notification, Instant now) throws InterruptedException {
        changedSince = Optional.of(changedSince.orElse(now));
        if (now.isBefore(changedSince.get().plus(GROUPING_DELAY)) || now.isBefore(pauseEnd)) return false;
        changedSince = Optional.empty();
        return send(notification, now);
    }

    private boolean send(Notification notification, Instant now) throws InterruptedException {
        try {
            channel.send(notification);
            log.info("administrators notified event={} node={} to={}", notification.event(), notification.node(), name);
            pause = MIN_PAUSE;
            hasFailed = false;
        } catch (IOException | RuntimeException failed) {
            log.warn("could not notify administrators to={} cause=\"{}\"", name, failed.toString());
            pause = hasFailed ? Collections.min(List.of(pause.multipliedBy(2), MAX_PAUSE)) : MIN_PAUSE;
            hasFailed = true;
        }
        pauseEnd = now.plus(pause);
        return !hasFailed;
    }

    @Override
    public List<Alert> activeAlerts() {
        return hasFailed ? List.of(UNDELIVERED.with("recipient", name)) : List.of();
    }

    /// Returns whether the problem is that this recipient cannot be reached, which would be untrue on arrival.
    boolean isSubjectOf(ReportedProblem problem, NodeName node) {
        return problem.key().equals(UNDELIVERED.key())
                && problem.id()
                        .equals(ReportedProblem.of(UNDELIVERED.with("recipient", name), node)
                                .id());
    }
}
