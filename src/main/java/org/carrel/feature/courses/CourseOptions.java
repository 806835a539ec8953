package org.carrel.feature.courses;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The apps and groups that the caller can select when creating a course.
public record CourseOptions(List<CourseApp> apps, List<CourseGroup> groups) {
    /// @param memoryBytes the memory that the settings reserve for each session
    /// @param usedBytes the average memory usage of a session over the last 30 days; absent if no session ran
    /// @param warms whether the app's sessions can be started in advance
    /// @param managed whether the caller manages the app, and is not only a lecturer
    /// @param editor whether a course can start the app for each of its students
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record CourseApp(
            String id,
            String title,
            long memoryBytes,
            @Nullable Long usedBytes,
            boolean warms,
            boolean managed,
            boolean editor) {}

    public record CourseGroup(String name, int members) {}
}
