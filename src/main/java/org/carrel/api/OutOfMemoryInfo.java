package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The latest occasion on which the kernel killed one of a session's processes for lack of memory.
/// @param kills how many of the session's processes the kernel has killed so far
/// @param limit the limit that was reached: `session | shared | machine`; clients must tolerate new values
/// @param limitBytes the size of the limit; absent for `machine`
/// @param message a sentence for the user
@JsonInclude(JsonInclude.Include.NON_NULL)
public record OutOfMemoryInfo(
        Instant at,
        long kills,
        String limit,
        @Nullable Long limitBytes,
        String message,
        @Nullable Message reasonMessage) {
    public static OutOfMemoryInfo of(MemoryKill kill) {
        return new OutOfMemoryInfo(
                kill.at(),
                kill.count(),
                kill.limit().word(),
                kill.limitBytes() > 0 ? (Long) kill.limitBytes() : null,
                kill.sentence(),
                kill.message());
    }
}
