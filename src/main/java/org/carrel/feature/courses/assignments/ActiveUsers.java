package org.carrel.feature.courses.assignments;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Owner;
import org.carrel.feature.courses.api.CourseMember;

/// Finds the users who are working right now. No node knows who has the portal open, so a live session counts.
@FunctionalInterface
interface ActiveUsers {
    /// Returns the users who have a live session of one of these apps.
    Set<Owner> using(Predicate<AppId> apps);

    static ActiveUsers of(Views views) {
        return apps -> views.current()
                .reachableSessions()
                .filter(it -> it.state().isLive() && apps.test(it.app()))
                .map(Session::owner)
                .collect(Collectors.toSet());
    }

    /// Moves the students who are working to the front, and otherwise keeps the order.
    default List<CourseMember> first(List<CourseMember> students) {
        Set<Owner> active = using(_ -> true);
        return students.stream()
                .sorted(Comparator.comparing((CourseMember it) -> !active.contains(it.user())))
                .toList();
    }
}
