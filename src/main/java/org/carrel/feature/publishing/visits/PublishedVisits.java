package org.carrel.feature.publishing.visits;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The use of a published app in the whole cluster.
/// @param days oldest first, ending with today
/// @param users the number of different signed-in users among the visits
/// @param unreachable the nodes that did not respond, whose ended sessions are missing
public record PublishedVisits(List<VisitDay> days, long users, List<String> unreachable) {
    /// One day in UTC.
    /// @param visits the sessions that users and visitors started, or their visits of a document; absent if the app
    ///     had too many later sessions to read
    /// @param calls the requests that programs sent to the app's stable address
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record VisitDay(String day, @Nullable Long visits, long calls) {}
}
