package org.carrel.feature.publishing.cli;

import java.util.function.LongConsumer;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Formatting;

/// Says on standard error how much of an upload has gone: at a terminal in one line that changes, else a line now and
/// then.
final class UploadProgress implements LongConsumer, AutoCloseable {
    /// between two lines of a log
    private static final long SAID_EVERY = 64L << 20;

    private final CommandEnvironment environment;
    private final long bytes;
    private long sent;
    private long saidStep;

    UploadProgress(CommandEnvironment environment, long bytes) {
        this.environment = environment;
        this.bytes = Math.max(1, bytes);
    }

    @Override
    public void accept(long more) {
        sent += more;
        long percent = sent * 100 / bytes;
        long step = environment.terminal() ? percent : sent / SAID_EVERY;
        if (step == saidStep) return;
        saidStep = step;
        String words = "Uploading: " + percent + "% of " + Formatting.bytes(bytes);
        environment.err().print(environment.terminal() ? "\r" + words : words + "\n");
        environment.err().flush();
    }

    @Override
    public void close() {
        if (environment.terminal() && saidStep > 0) environment.err().println();
    }
}
