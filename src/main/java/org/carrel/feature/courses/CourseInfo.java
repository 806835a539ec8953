package org.carrel.feature.courses;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A course and the capacity forecast for its next meeting.
/// @param ofSettings whether the course is defined in an app's `warm.calendar` setting and must be changed there
/// @param begun the start times of the meetings so far
/// @param next the forecast for the current or next meeting; absent if all meetings are over
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CourseInfo(
        String id,
        CourseRequest plan,
        boolean ofSettings,
        List<Instant> begun,
        @Nullable ForecastInfo next) {
    /// The capacity forecast for one course meeting.
    /// @param places how many participants can get their sessions
    /// @param lackingBytes the additional memory needed for the sessions that fit on no node
    /// @param lackingMillis the additional millicores needed for those sessions
    /// @param enough if the course's `reserve` were lowered to this percentage, all sessions would fit
    /// @param ready the number of warm sessions and unopened editors that are currently available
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

    /// A problem that may affect the meeting.
    /// @param kind `silent | drained | node-limit | homes | overlap | staying | app-limit | group-limit |
    ///     user-limit | barred | obstacle | failing | gone | empty-group`
    /// @param name the name of the affected machine, course, app or group
    public record FindingInfo(String kind, String name, int count) {}
}
