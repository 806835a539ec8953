package org.carrel.feature.alerts;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.NodeName;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends administrators a message when a machine falls silent, and another when it is back.
public final class Notifier implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Notifier.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(5);
    /// Of one message, each a little later than the one before.
    private static final int TRIES = 5;

    /// A way to reach somebody; blocking, for some seconds at most.
    public interface Channel {
        void send(Notification notification) throws IOException, InterruptedException;
    }

    private final Views views;
    private final NodeAlarm alarm;
    private final List<Channel> channels;
    private final InstantSource time;
    private final Duration pause;
    private final Thread thread;
    private volatile long looks;

    public Notifier(NodeName me, Views views, List<Channel> channels, InstantSource time) {
        this(me, views, channels, time, LOOK_EVERY);
    }

    Notifier(NodeName me, Views views, List<Channel> channels, InstantSource time, Duration pause) {
        this.views = views;
        this.alarm = new NodeAlarm(me);
        this.channels = List.copyOf(channels);
        this.time = time;
        this.pause = pause;
        this.thread = Thread.ofVirtual().name("notifier").start(this::watch);
    }

    private void watch() {
        try {
            while (true) {
                for (NodeAlarm.News news : alarm.look(views.current(), time.instant()))
                    for (Channel channel : channels) send(channel, Notification.of(news));
                looks++;
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(Channel channel, Notification notification) throws InterruptedException {
        for (int attempt = 1; attempt <= TRIES; attempt++)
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
                TimeUnit.NANOSECONDS.sleep(pause.multipliedBy(attempt).toNanos());
            }
    }

    /// How often it has looked at the machines.
    long looks() {
        return looks;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
