package org.carrel.support;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// A lock on the machine's `/etc/passwd` and `/etc/group` that all concurrent tests share. Replacing these files
/// removes the mounts that provide user names to the sessions of other tests.
public final class AccountFiles implements AutoCloseable {
    private static final List<String> LOCK_COMMAND = List.of("flock", "--close", "/run/carrel-test-accounts.lock");

    private final Process holder;

    private AccountFiles(Process holder) {
        this.holder = holder;
    }

    /// Wraps a command, such as `useradd`, so that it runs while holding the lock.
    public static String[] withLock(String... command) {
        return Stream.concat(LOCK_COMMAND.stream(), Stream.of(command)).toArray(String[]::new);
    }

    /// Acquires the lock, so that no test changes the files until the result is closed.
    public static AccountFiles lock() throws IOException {
        Process holder = new ProcessBuilder(withLock("sh", "-c", "echo; exec cat")).start();
        if (holder.getInputStream().read() < 0) throw new IOException("no turn at the files of accounts");
        return new AccountFiles(holder);
    }

    @Override
    public void close() throws IOException {
        holder.getOutputStream().close();
    }
}
