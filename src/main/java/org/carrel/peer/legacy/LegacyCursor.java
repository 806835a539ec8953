package org.carrel.peer.legacy;

import java.time.Duration;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.Cursor;

/// Asks another node for its changes after a given position, in the peer protocol of earlier Carrel versions (format
/// 2).
@RequiredFields
public record LegacyCursor(String run, long position, long waitMillis) {
    static final LegacyCursor START = new LegacyCursor("", 0, 0);

    private static final long MAX_WAIT_MILLIS = 30_000;

    /// @param mayWait false if the node must answer at once, even without changes
    static LegacyCursor after(String run, long position, boolean mayWait) {
        return new LegacyCursor(run, position, mayWait ? MAX_WAIT_MILLIS : 0);
    }

    Cursor cursor() {
        return new Cursor(run, position);
    }

    Duration timeout() {
        return Duration.ofMillis(Math.clamp(waitMillis, 0, MAX_WAIT_MILLIS));
    }
}
