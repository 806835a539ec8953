package org.carrel.feature.courses;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A course, with how its next meeting will go.
/// @param ofSettings it stands in an app's `warm.calendar`, and is changed there
/// @param begun      when each of its meetings so far began
/// @param next       the one that is under way or comes next; absent when all are over
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CourseInfo(
        String id,
        CourseRequest plan,
        boolean ofSettings,
        List<Instant> begun,
        @Nullable ForecastInfo next) {
    /// @param places        for its people, at most one each
    /// @param lackingBytes  of memory, for the sessions that no machine has room for
    /// @param lackingMillis of cores, likewise
    /// @param enough        a smaller `reserve` with which the machines would hold all
    /// @param ready         warm sessions that wait now
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ForecastInfo(
            Instant from,
            Instant until,
            int places,
            long lackingBytes,
            int lackingMillis,
            @Nullable Integer enough,
            int ready,
            List<FindingInfo> findings) {}

    /// What is in the way.
    /// @param kind `silent | drained | node-limit | homes | overlap | staying | app-limit | group-limit |
    ///             user-limit | barred | obstacle | failing | gone | empty-group`
    /// @param name of the machine, course, app or group
    public record FindingInfo(String kind, String name, int count) {}
}
