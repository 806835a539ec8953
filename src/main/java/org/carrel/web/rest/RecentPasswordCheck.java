package org.carrel.web.rest;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.carrel.base.http.Request;
import org.jspecify.annotations.Nullable;

/// Reuses a successful password check for the rows of one batch, which all have the same `Authorization` header. An
/// instance must serve no other request.
final class RecentPasswordCheck implements PasswordChecker {
    /// A client can pause a batch, which must not outlive a change of the password.
    static final Duration MAX_AGE = Duration.ofSeconds(5);

    private final PasswordChecker passwords;
    private final LongSupplier nanoTime;
    private @Nullable Checked recent;
    private long checkedNanos;

    RecentPasswordCheck(PasswordChecker passwords, LongSupplier nanoTime) {
        this.passwords = passwords;
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized Checked check(String user, String password, Request request) throws InterruptedException {
        if (recent != null && nanoTime.getAsLong() - checkedNanos < MAX_AGE.toNanos()) return recent;
        Checked result = passwords.check(user, password, request);
        recent = result instanceof Checked.Correct ? result : null;
        checkedNanos = nanoTime.getAsLong();
        return result;
    }
}
