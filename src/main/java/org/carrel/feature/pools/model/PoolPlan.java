package org.carrel.feature.pools.model;

import java.util.Optional;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The target number of warm machines in a pool, with the reason and the current progress.
/// @param warm the target number of warm machines
/// @param because the reason for the target, as a clause that follows "because"
/// @param free the number of machines that are ready and unassigned
/// @param coming the number of machines that are starting
/// @param hindrance the reason why fewer machines are launched than needed, if any
public record PoolPlan(
        int warm,
        String because,
        int free,
        int coming,
        Optional<String> hindrance,
        @Nullable Message hindranceMessage) {
    static final PoolPlan NONE = new PoolPlan(0, "the cloud provider has not responded yet", 0, 0, Optional.empty());

    public PoolPlan(int warm, String because, int free, int coming, Optional<Message> hindrance) {
        this(
                warm,
                because,
                free,
                coming,
                hindrance.map(Message::text),
                hindrance.map(Message::toField).orElse(null));
    }

    public Optional<Message> pauseReason() {
        return hindrance.map(text -> Message.read(text, hindranceMessage));
    }

    /// Returns a summary for the pool's page.
    public String sentence() {
        String now = free + " ready" + (coming == 0 ? "" : ", " + coming + " starting");
        return warm + " kept warm because " + because + " (" + now + ")"
                + hindrance.map(reason -> ". Launching is paused: " + reason).orElse("");
    }
}
