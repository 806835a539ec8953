package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A choice that users make when they start a session of an app.
/// @param name the name used in `StartRequest.choices` and in links such as `/app/rstudio?size=large`
/// @param options the options that the caller may select; the first is the default
public record ChoiceInfo(String name, String title, List<OptionInfo> options) {
    /// One option of a choice. Only `/apps/{id}/choices` returns `room`, `place`, `expected`, `obstacle` and
    /// `pricePerHour`.
    /// @param cpu the number of cores reserved for the session
    /// @param memoryBytes the memory reserved for the session
    /// @param gpus the number of GPUs dedicated to the session
    /// @param room true if a session would start immediately
    /// @param place the queue position if the session would have to wait; 1 is next
    /// @param expected the estimated wait, if known
    /// @param obstacle why a session cannot start now, and what to do about it
    /// @param pricePerHour the price of a session that uses all its reserved resources; absent if no prices are
    ///     configured
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OptionInfo(
            String name,
            String title,
            double cpu,
            long memoryBytes,
            int gpus,
            @Nullable Boolean room,
            @Nullable Integer place,
            @Nullable WaitInfo expected,
            @Nullable String obstacle,
            @Nullable Double pricePerHour) {}
}
