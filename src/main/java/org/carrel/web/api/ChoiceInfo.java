package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Something to choose when a session of an app begins.
/// @param name    in `StartRequest.choices` and in links: `/app/rstudio?size=large`
/// @param options those that the asker may take; the first one counts where nobody chooses
public record ChoiceInfo(String name, String title, List<OptionInfo> options) {
    /// @param cpu          cores that are kept free for it
    /// @param memoryBytes  likewise
    /// @param gpus         that are its own
    /// @param room         true: it would begin at once. This and what follows is told by
    ///                     `/apps/{id}/choices` alone
    /// @param place        else in line; 1 is next
    /// @param expected     how long that will take, when it is known
    /// @param obstacle     why it can't begin at all now, with the next step
    /// @param pricePerHour when all that is kept free for it is used; absent where the settings have no prices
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
