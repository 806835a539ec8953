package org.carrel.feature.alerts;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notifies administrators when a node stops responding and when it recovers.
final class OutageNotifier implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OutageNotifier.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// The number of attempts per message. The delay grows with each attempt.
    private static final int MAX_ATTEMPTS = 5;

    private final Views views;
    private final NodeOutageDetector detector;
    private final List<Channel> channels;
    private final InstantSource time;
    private final Duration interval;
    private final Loop loop;
    private volatile long checkCount;

    OutageNotifier(NodeName me, Views views, List<Channel> channels, InstantSource time) {
        this(me, views, channels, time, CHECK_INTERVAL);
    }

    OutageNotifier(NodeName me, Views views, List<Channel> channels, InstantSource time, Duration interval) {
        this.views = views;
        this.detector = new NodeOutageDetector(me);
        this.channels = List.copyOf(channels);
        this.time = time;
        this.interval = interval;
        this.loop = Loop.of("notifier", interval, this::check).start();
    }

    private Trigger check() throws InterruptedException {
        for (NodeOutageDetector.Event event : detector.check(views.current(), time.instant()))
            for (Channel channel : channels) send(channel, Notification.of(event));
        checkCount++;
        return Trigger.cadence(interval);
    }

    private void send(Channel channel, Notification notification) throws InterruptedException {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++)
            try {
                channel.send(notification);
                log.info("administrators notified event={} node={}", notification.event(), notification.node());
                return;
            } catch (IOException | RuntimeException failed) {
                log.warn(
                        "could not notify administrators event={} node={} attempt={} cause=\"{}\"",
                        notification.event(),
                        notification.node(),
                        attempt,
                        failed.toString());
                Thread.sleep(interval.multipliedBy(attempt));
            }
    }

    /// Returns how many times the nodes have been checked.
    long checkCount() {
        return checkCount;
    }

    @Override
    public void close() {
        loop.stop();
    }
}
