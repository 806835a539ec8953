package org.carrel.feature.courses.teaching;

import java.util.List;
import org.carrel.api.CourseGroupInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Lets administrators' pages and commands show a course's name in place of its group.
record CourseGroupResources(Rosters rosters) {
    List<Route> routes() {
        return List.of(Route.get(CourseGroupInfo.PATH, "listCourseGroups", "List the groups of courses")
                .requires(AccessRule.ADMIN)
                .answersList(CourseGroupInfo.class, "each course's group and name")
                .handledBy(_ -> ApiCall.items(rosters.courses().get().stream()
                        .map(it -> new CourseGroupInfo(Rosters.groupOf(it.id()), it.title()))
                        .toList())));
    }
}
