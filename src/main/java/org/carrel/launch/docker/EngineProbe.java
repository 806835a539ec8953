package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Asks the container engine for its version. Every page that lists apps waits for this, so all callers share one
/// request and one deadline. An engine that has missed the deadline gets only a tenth of it until it responds again.
final class EngineProbe {
    private final DockerApi engine;
    private final Duration timeout;
    private Optional<Attempt> latest = Optional.empty();
    private volatile boolean isHanging;

    private record Attempt(FutureTask<JsonNode> response, long deadlineNanos) {}

    EngineProbe(DockerApi engine, Duration timeout) {
        this.engine = engine;
        this.timeout = timeout;
    }

    JsonNode version() throws IOException {
        Attempt attempt = attempt();
        try {
            return attempt.response().get(attempt.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            isHanging = true;
            throw new IOException("the container engine is not responding; check it with `docker info`", late);
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException unavailable) throw unavailable;
            throw new IllegalStateException(failed);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the check of the container engine was interrupted");
        }
    }

    private synchronized Attempt attempt() {
        if (latest.isPresent() && !latest.get().response().isDone()) return latest.get();
        Attempt next =
                new Attempt(new FutureTask<>(this::ask), System.nanoTime() + timeout.toNanos() / (isHanging ? 10 : 1));
        Thread.ofVirtual().name("container-engine-probe").start(next.response());
        latest = Optional.of(next);
        return next;
    }

    private JsonNode ask() throws IOException {
        JsonNode version = engine.get("/version");
        isHanging = false;
        return version;
    }
}
