package org.carrel.feature.publishing.cli;

import java.util.function.LongConsumer;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Formatting;

/// Reports the progress of an upload on standard error. On a terminal, a single line is updated in place. Otherwise, a
/// new line is printed at intervals.
final class UploadProgress implements LongConsumer, AutoCloseable {
    /// The number of bytes between progress lines when the output is not a terminal.
    private static final long REPORT_INTERVAL_BYTES = 64L << 20;

    private final CommandEnvironment environment;
    private final long totalBytes;
    private long sent;
    private long lastReportedStep;

    UploadProgress(CommandEnvironment environment, long totalBytes) {
        this.environment = environment;
        this.totalBytes = Math.max(1, totalBytes);
    }

    @Override
    public void accept(long count) {
        sent += count;
        long percent = sent * 100 / totalBytes;
        long step = environment.terminal() ? percent : sent / REPORT_INTERVAL_BYTES;
        if (step == lastReportedStep) return;
        lastReportedStep = step;
        String message = "Uploading: " + percent + "% of " + Formatting.bytes(totalBytes);
        environment.err().print(environment.terminal() ? "\r" + message : message + "\n");
        environment.err().flush();
    }

    @Override
    public void close() {
        if (environment.terminal() && lastReportedStep > 0) environment.err().println();
    }
}
