package org.carrel.support;

import java.io.IOException;
import java.io.UncheckedIOException;

/// A swap file for one test, which requires root. Swap belongs to the whole machine, so use this class only in long
/// scenarios. A shell removes the file when its input closes, which also happens if the test's JVM is killed.
public final class TemporarySwap implements AutoCloseable {
    private static final String SCRIPT = """
            PATH=$PATH:/usr/sbin:/sbin
            trap '' HUP INT TERM PIPE
            file=$(mktemp /var/tmp/carrel-test-swap.XXXXXX) || exit
            if fallocate -l "$1" "$file" && mkswap -q "$file" && swapon "$file"; then
              echo on
              read -r _
              for _ in 1 2 3 4 5; do swapoff "$file" && break; sleep 2; done
            fi
            rm "$file"
            """;

    private final Process shell;

    private TemporarySwap(Process shell) {
        this.shell = shell;
    }

    public static TemporarySwap of(long bytes) throws IOException {
        Process shell = new ProcessBuilder("setsid", "sh", "-c", SCRIPT, "carrel-test-swap", Long.toString(bytes))
                .redirectErrorStream(true)
                .start();
        TemporarySwap swap = new TemporarySwap(shell);
        String line = shell.inputReader().readLine();
        if ("on".equals(line)) return swap;
        swap.close();
        throw new IOException("could not turn on swap: " + line);
    }

    /// Stop the test's sessions first, because the kernel reads everything in the file back into memory.
    @Override
    public void close() {
        try {
            shell.getOutputStream().close();
            String output = shell.inputReader().readAllAsString();
            if (shell.onExit().join().exitValue() != 0) throw new IOException("could not remove swap: " + output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
