package org.carrel.session.agent;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.session.access.FrontClient;

/// Connections of fronts, as one machine knows them: each has two halves, one at the gateway its client came to, one at
/// the node whose process serves it.
public record Connections(List<AtFront> fronts, List<AtCopy> copies) {
    /// of each half; the eldest
    public static final int MOST = 5_000;

    public Connections {
        fronts = List.copyOf(fronts);
        copies = List.copyOf(copies);
    }

    public enum State {
        /// for a copy that has room
        WAITING,
        /// nothing is asked
        IDLE,
        /// an answer is awaited
        BUSY,
        /// its client is gone, and its process still runs
        LEFT;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param session  the copy it is on
    /// @param received bytes from the client
    /// @param sent     bytes to the client
    public record AtFront(
            FrontClient client,
            AppId app,
            Duration age,
            State state,
            Optional<SessionId> session,
            long received,
            long sent) {}

    /// @param age        of the process
    /// @param cpuPercent of one core, just now, with all it has begun; empty when that can't be told
    /// @param client     empty: who came before this Carrel did, or not through a front
    /// @param left       its client is gone
    public record AtCopy(
            SessionId session,
            AppId app,
            long pid,
            Duration age,
            OptionalDouble cpuPercent,
            long memoryBytes,
            int processes,
            Optional<FrontClient> client,
            boolean left) {}
}
