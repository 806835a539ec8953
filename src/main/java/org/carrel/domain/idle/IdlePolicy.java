package org.carrel.domain.idle;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;

/// Specifies when an app's sessions are stopped automatically.
/// @param after the idle timeout, or empty for no timeout
/// @param warning how long before the stop the user is warned
/// @param maxLife the age at which a session is stopped even if it is in use, or empty for no limit
/// @param usual whether `after` is the default value and was not configured
/// @param terminalIdle how long after the user's last input a terminal command keeps the session, or empty for no limit
/// @param sleepAfter the idle time after which a session sleeps if its node allows that, or empty for never
public record IdlePolicy(
        Optional<Duration> after,
        Duration warning,
        Optional<Duration> maxLife,
        boolean usual,
        Optional<Duration> terminalIdle,
        Optional<Duration> sleepAfter) {
    public static final Optional<Duration> DEFAULT_SLEEP_AFTER = Optional.of(Duration.ofMinutes(10));
    public static final Optional<Duration> DEFAULT_TERMINAL_IDLE = Optional.of(Duration.ofDays(1));

    public static final IdlePolicy DEFAULT =
            new IdlePolicy(Optional.of(Duration.ofHours(2)), Duration.ofMinutes(5), Optional.empty(), true);

    /// The default for apps that are open to visitors.
    public static final IdlePolicy WITH_VISITORS =
            new IdlePolicy(Optional.of(Duration.ofMinutes(15)), DEFAULT.warning(), Optional.empty(), true);
    /// The policy for non-interactive sessions, which are never stopped automatically.
    public static final IdlePolicy NEVER = new IdlePolicy(Optional.empty(), Duration.ZERO, Optional.empty());

    /// Creates an explicitly configured policy.
    public IdlePolicy(Optional<Duration> after, Duration warning, Optional<Duration> maxLife) {
        this(after, warning, maxLife, false);
    }

    public IdlePolicy(Optional<Duration> after, Duration warning, Optional<Duration> maxLife, boolean usual) {
        this(after, warning, maxLife, usual, DEFAULT_TERMINAL_IDLE, DEFAULT_SLEEP_AFTER);
    }

    public IdlePolicy {
        require(sleepAfter.map(Duration::isPositive).orElse(true), "`sleep` must be greater than 0");
        require(terminalIdle.map(Duration::isPositive).orElse(true), "`terminal-idle` must be greater than 0");
        require(
                after.isEmpty() || !after.get().isNegative() && !after.get().isZero(),
                "the idle timeout must be greater than 0");
        require(!warning.isNegative(), "the idle warning time cannot be negative");
        require(
                maxLife.isEmpty()
                        || !maxLife.get().isNegative() && !maxLife.get().isZero(),
                "`max-life` must be greater than 0");
    }

    IdlePolicy withTimeout(Duration timeout) {
        return new IdlePolicy(Optional.of(timeout), warning, maxLife, usual, terminalIdle, sleepAfter);
    }

    /// Returns whether a running terminal command restarts the idle timeout. It no longer does once the timeout would
    /// end after `terminalIdle`.
    public boolean isRestartedByTerminalCommand(Duration sinceInput) {
        return countsTerminalCommand(sinceInput.plus(after.orElse(Duration.ZERO)));
    }

    /// Returns whether a running terminal command still counts as work.
    public boolean countsTerminalCommand(Duration sinceInput) {
        return terminalIdle.map(limit -> sinceInput.compareTo(limit) < 0).orElse(true);
    }
}
