package org.carrel.feature.pools.model;

import java.util.Optional;

/// How many machines are to wait for users, and why.
/// @param warm      so many
/// @param because   the end of a sentence
/// @param free      so many do
/// @param coming    so many will soon
/// @param hindrance why fewer are launched than are wanted
public record PoolPlan(int warm, String because, int free, int coming, Optional<String> hindrance) {
    static final PoolPlan NONE = new PoolPlan(0, "the cloud provider has not responded yet", 0, 0, Optional.empty());

    /// For the pool's page.
    public String sentence() {
        String now = free + " ready" + (coming == 0 ? "" : ", " + coming + " starting");
        return warm + " kept warm because " + because + " (" + now + ")"
                + hindrance.map(why -> ". Launching is paused: " + why).orElse("");
    }
}
