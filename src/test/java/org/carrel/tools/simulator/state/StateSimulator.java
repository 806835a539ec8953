package org.carrel.tools.simulator.state;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/// Simulates a cluster's shared state, homes and backups in one thread. A seed determines the whole history. See
/// docs/adr/0013.
public final class StateSimulator implements AutoCloseable {
    private final Path keyDirectory;
    private final Thread thread = Thread.currentThread();
    /// Suppresses logging on the simulator's thread, because the simulated faults would fill the log with errors.
    /// Tests in other threads keep their logs.
    private final TurboFilter logFilter = new TurboFilter() {
        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String text, Object[] all, Throwable cause) {
            return Thread.currentThread() == thread ? FilterReply.DENY : FilterReply.NEUTRAL;
        }
    };

    /// @param violation a description that starts with the name of the invariant, or empty if all invariants held
    record Result(long seed, List<String> history, Optional<String> violation) {
        @Override
        public String toString() {
            return "seed " + seed + ": " + violation.orElse("no violation") + "\n  " + String.join("\n  ", history);
        }
    }

    StateSimulator() throws IOException {
        keyDirectory = Files.createTempDirectory("carrel-simulator");
        logging().addTurboFilter(logFilter);
    }

    /// Returns the first violation among the seeds from 1 to `lastSeed`. `PlantedBug` calls this method by
    /// reflection.
    public static Optional<String> brokenBy(long lastSeed) throws IOException {
        try (StateSimulator simulator = new StateSimulator()) {
            for (long seed = 1; seed <= lastSeed; seed++) {
                Optional<String> violation = simulator.run(seed).violation();
                if (violation.isPresent()) return Optional.of(violation.get() + " (seed " + seed + ")");
            }
            return Optional.empty();
        }
    }

    Result run(long seed) {
        List<String> history = new ArrayList<>();
        try {
            new StateSimulationRun(seed, keyDirectory, history::add).run();
            return new Result(seed, history, Optional.empty());
        } catch (StateInvariantViolation violation) {
            return new Result(seed, history, Optional.of(violation.getMessage()));
        } catch (IOException | InterruptedException | RuntimeException failed) {
            throw new AssertionError(new Result(seed, history, Optional.of(failed.toString())).toString(), failed);
        }
    }

    private static LoggerContext logging() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    @Override
    public void close() throws IOException {
        logging().getTurboFilterList().remove(logFilter);
        Files.deleteIfExists(keyDirectory.resolve("key"));
        Files.delete(keyDirectory);
    }
}
