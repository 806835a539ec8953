package org.carrel.tools.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.base.Threads;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.tools.demo.DemoCluster.LiveSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the sessions of the demo's class. The class is present while any student has a reachable session.
final class DemoClass implements AutoCloseable {
    /// The pause between two students, which lets a viewer follow the placement.
    static final Duration DEFAULT_PACE = Duration.ofMillis(700);

    private static final Logger log = LoggerFactory.getLogger(DemoClass.class);

    private final DemoCluster cluster;
    private final Duration pace;
    private final AtomicBoolean isArriving = new AtomicBoolean();
    private volatile boolean isClosed;
    private volatile Optional<Message> problem = Optional.empty();

    DemoClass(DemoCluster cluster, Duration pace) {
        this.cluster = cluster;
        this.pace = pace;
    }

    boolean isArriving() {
        return isArriving.get();
    }

    List<LiveSession> sessions() {
        return cluster.sessions().stream()
                .filter(session -> session.isReachable() && DemoUsers.STUDENTS.contains(session.owner()))
                .toList();
    }

    /// Returns why the latest arrival ended early, if it did.
    Optional<Message> problem() {
        return problem;
    }

    /// Starts the students' sessions in the background. Does nothing if the class is arriving or present.
    /// @return the reason if no student can arrive
    Optional<Message> arrive() throws IOException {
        if (!isArriving.compareAndSet(false, true)) return Optional.empty();
        boolean isStarted = false;
        try {
            if (!sessions().isEmpty()) return Optional.empty();
            List<UserId> students =
                    DemoUsers.STUDENTS.stream().limit(cluster.freeSeats()).toList();
            if (students.isEmpty())
                return Optional.of(Message.of(
                        "demo.no-memory",
                        "the machine has no room for a class; stop some sessions or close other programs"));
            problem = Optional.empty();
            Threads.start("demo-class", () -> finishArrival(startSessions(students)));
            isStarted = true;
            return Optional.empty();
        } finally {
            if (!isStarted) isArriving.set(false);
        }
    }

    private Optional<Message> startSessions(List<UserId> students) throws InterruptedException {
        for (UserId student : students) {
            if (isClosed) break;
            try {
                cluster.startSession(student);
            } catch (IOException | RuntimeException failed) {
                log.warn("could not start the session of a demo student user={} cause={}", student, failed.toString());
                return Optional.of(Message.of(
                        "demo.class-incomplete",
                        "could not start a session for {student}: {cause}",
                        student,
                        failed.getMessage()));
            }
            Thread.sleep(pace);
        }
        return Optional.empty();
    }

    private void finishArrival(Optional<Message> failure) {
        problem = failure;
        isArriving.set(false);
    }

    /// Stops the students' sessions.
    /// @return the reason if the class cannot leave now
    Optional<Message> leave() throws IOException {
        if (isArriving())
            return Optional.of(Message.of("demo.class-arriving", "the class is still arriving; try again in a moment"));
        problem = Optional.empty();
        for (LiveSession session : sessions()) cluster.stopSession(session);
        return Optional.empty();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
