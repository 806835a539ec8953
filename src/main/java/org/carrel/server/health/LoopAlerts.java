package org.carrel.server.health;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.LoopFailures.Failure;
import org.carrel.peer.transport.PeerUnreachableException;

/// Reports this node's failing background loops (ADR 104). A bug is reported at once, and an I/O failure only if it
/// lasts. An unreachable peer is not reported, because it has its own notification.
public record LoopAlerts(Supplier<List<Failure>> failures) implements AlertSource {
    static final Duration MIN_IO_FAILURE_DURATION = Duration.ofMinutes(10);
    private static final int MAX_CAUSES = 10;

    // Neither type is per task, so that a cause that breaks many loops sends one notification.
    private static final AlertType FAILED = AlertType.error(
            "task.failed",
            "the background task \"{task}\" failed unexpectedly: {cause}",
            "Carrel tries again automatically. If this alert stays, restart Carrel, and report the error with the"
                    + " stack trace from the log");
    private static final AlertType BLOCKED = AlertType.warning(
            "task.blocked",
            "the background task \"{task}\" keeps failing: {cause}",
            "fix the cause, such as a full disk or an unavailable server. Carrel tries again automatically");

    @Override
    public List<Alert> activeAlerts() {
        Map<String, Alert> byName = new TreeMap<>();
        for (Failure failure : failures.get())
            typeOf(failure)
                    .ifPresent(type ->
                            byName.put(failure.loop(), type.with("task", failure.loop(), "cause", failure.cause())));
        return byName.values().stream().limit(MAX_ALERTS).toList();
    }

    private static Optional<AlertType> typeOf(Failure failure) {
        Throwable cause = failure.cause();
        if (Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(PeerUnreachableException.class::isInstance)) return Optional.empty();
        if (failure.isBug()) return Optional.of(FAILED);
        return Optional.of(BLOCKED).filter(_ -> failure.duration().compareTo(MIN_IO_FAILURE_DURATION) >= 0);
    }
}
