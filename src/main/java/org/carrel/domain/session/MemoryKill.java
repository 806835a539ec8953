package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.text.Message;

/// The latest occasion on which the kernel killed one of a session's processes for lack of memory.
/// @param at when Carrel noticed the kill
/// @param count how many of the session's processes the kernel has killed so far
/// @param limitBytes the size of the limit, or 0 for `Limit.MACHINE`
public record MemoryKill(Instant at, long count, Limit limit, long limitBytes) {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    public enum Limit {
        SESSION,
        /// The limit of an enclosing cgroup, such as `carrel.slice`.
        SHARED,
        MACHINE;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static Optional<Limit> of(String word) {
            return Arrays.stream(values()).filter(it -> it.word().equals(word)).findFirst();
        }
    }

    public MemoryKill {
        require(count > 0 && limitBytes >= 0, "a memory kill needs a positive count and a limit of at least 0");
    }

    /// Returns a description for the user.
    public String sentence() {
        return message().text();
    }

    public Message message() {
        return Message.of("memory.killed", "the session ran out of memory: {why}", cause());
    }

    public Message cause() {
        Message size = limitBytes % GIB == 0
                ? Message.of("unit.gibibytes", "{size} GiB", limitBytes / GIB)
                : Message.of("unit.mebibytes", "{size} MiB", Math.ceilDiv(limitBytes, MIB));
        return switch (limit) {
            case SESSION -> Message.of("memory.session-limit", "it reached its limit of {limit}", size);
            case SHARED ->
                Message.of("memory.shared-limit", "all sessions together reached their limit of {limit}", size);
            case MACHINE -> Message.of("memory.machine-limit", "the machine's memory was exhausted");
        };
    }
}
