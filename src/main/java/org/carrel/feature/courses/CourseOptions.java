package org.carrel.feature.courses;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the asker can make a course of.
public record CourseOptions(List<CourseApp> apps, List<CourseGroup> groups) {
    /// @param memoryBytes that a session is counted with, by the settings
    /// @param usedBytes   by a session, on average over the last 30 days; absent where none ran
    /// @param warms       whether its sessions can be started ahead
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record CourseApp(
            String id,
            String title,
            long memoryBytes,
            @Nullable Long usedBytes,
            boolean warms) {}

    public record CourseGroup(String name, int members) {}
}
