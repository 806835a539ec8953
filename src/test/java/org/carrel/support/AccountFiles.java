package org.carrel.support;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Turns at the machine's `/etc/passwd` and `/etc/group`, among all tests that run at once. Whoever replaces these
/// unmounts the ones that give other tests' sessions their users' names.
public final class AccountFiles implements AutoCloseable {
    private static final List<String> IN_TURN = List.of("flock", "--close", "/run/carrel-test-accounts.lock");

    private final Process holder;

    private AccountFiles(Process holder) {
        this.holder = holder;
    }

    /// @param command such as `useradd`
    public static String[] changedBy(String... command) {
        return Stream.concat(IN_TURN.stream(), Stream.of(command)).toArray(String[]::new);
    }

    /// No test changes them until this is closed.
    public static AccountFiles unchanged() throws IOException {
        Process holder = new ProcessBuilder(changedBy("sh", "-c", "echo; exec cat")).start();
        if (holder.getInputStream().read() < 0) throw new IOException("no turn at the files of accounts");
        return new AccountFiles(holder);
    }

    @Override
    public void close() throws IOException {
        holder.getOutputStream().close();
    }
}
