package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.Release;
import org.carrel.cluster.view.OtherNode;

/// Has the other machines fetch a new release before it counts, so that it outlives its builder. Once one has it, the
/// slower ones are waited for only `STRAGGLERS`: they go on by themselves.
record ReleaseSpread(OtherDesks others, InstantSource time) {
    private static final Duration STRAGGLERS = Duration.ofSeconds(5);
    private static final Duration MOST = Duration.ofMinutes(10);

    void run(Release release, BuildLog log) throws InterruptedException {
        List<OtherNode> nodes = others.answering();
        if (nodes.isEmpty()) return;
        log.say("Copying the new version to the other servers.");
        BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();
        List<Thread> asking = nodes.stream()
                .map(node ->
                        Thread.ofVirtual().name("publish-spread").start(() -> answers.add(holds(node.name(), release))))
                .toList();
        Instant until = time.instant().plus(MOST);
        boolean isHeld = false;
        try {
            for (int i = 0; i < nodes.size(); i++) {
                Boolean holds =
                        answers.poll(Duration.between(time.instant(), until).toMillis(), TimeUnit.MILLISECONDS);
                if (holds == null) break;
                if (holds && !isHeld) until = time.instant().plus(STRAGGLERS);
                isHeld |= holds;
            }
        } finally {
            asking.forEach(Thread::interrupt);
        }
        if (!isHeld)
            log.say("No other server has the new version yet. The other"
                    + " servers will download it as soon as they can.");
    }

    private boolean holds(NodeName node, Release release) {
        try {
            PublishDesk desk = others.at(node);
            while (!desk.hold(release)) if (Thread.interrupted()) return false;
            return true;
        } catch (IOException | InterruptedException cannot) {
            return false;
        }
    }
}
