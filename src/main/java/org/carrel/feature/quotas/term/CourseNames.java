package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.CourseGroupInfo;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;

/// Translates between the names of courses and their groups.
record CourseNames(List<CourseGroupInfo> courses) {
    static final String PREFIX = "course:";

    static CourseNames fetch(ApiClient client) throws IOException {
        try {
            return new CourseNames(client.list(CourseGroupInfo.PATH, CourseGroupInfo.class));
        } catch (ApiException refused) {
            // COMPAT(0.10.0): Carrel 0.10.0 and builds without courses lack the route.
            if (refused.status() != 404) throw refused;
            return new CourseNames(List.of());
        }
    }

    boolean hasTitle(String title) {
        return courses.stream().anyMatch(it -> it.title().equals(title));
    }

    /// A valid group name always means that group, so that a lecturer cannot redirect a script by renaming a course.
    String groupOf(String typed) throws CommandException {
        if (TermSelection.isGroupName(typed)) return typed;
        String title = typed.startsWith(PREFIX) ? typed.substring(PREFIX.length()) : typed;
        List<String> groups = courses.stream()
                .filter(it -> it.title().equals(title))
                .map(CourseGroupInfo::group)
                .toList();
        if (groups.size() == 1) return groups.getFirst();
        throw new CommandException(
                ExitCode.USAGE,
                groups.isEmpty()
                        ? "'" + Formatting.clean(typed) + "' is not a group name or the name of a course."
                        : "Several courses have this name. Use one of their groups: " + String.join(", ", groups));
    }

    Optional<String> titleOf(String group) {
        return courses.stream()
                .filter(it -> it.group().equals(group))
                .map(it -> Formatting.clean(it.title()))
                .findFirst();
    }
}
