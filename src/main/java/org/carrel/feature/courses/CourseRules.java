package org.carrel.feature.courses;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Forecast.Finding;
import org.carrel.feature.courses.model.Forecast.Kind;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.config.catalog.AppCatalog;

/// What of the settings keeps people of a course out, however much room there is.
final class CourseRules {
    /// in no group
    private static final UserId SOMEBODY = new UserId("nobody");

    private final Course course;
    private final List<Course> beside;
    private final Set<Finding> findings = new LinkedHashSet<>();
    private int places;

    /// @param beside at the same time
    CourseRules(Courses courses, Course course, List<Principal> members, List<Course> beside) {
        this.course = course;
        this.beside = beside;
        this.places = course.people();
        for (String group : course.groups())
            if (members.stream().noneMatch(it -> it.groups().contains(group)))
                findings.add(new Finding(Kind.EMPTY_GROUP, group, 0));
        for (AppId id : course.apps())
            courses.catalog()
                    .find(id)
                    .ifPresentOrElse(
                            entry -> check(entry, members, courses.catalog()),
                            () -> keepsOut(course.people(), Kind.GONE, id.value(), 0));
    }

    /// that the strictest rule leaves
    int places() {
        return places;
    }

    List<Finding> findings() {
        return List.copyOf(findings);
    }

    private void check(AppCatalog.Entry entry, List<Principal> members, AppCatalog catalog) {
        App app = entry.app();
        entry.obstacle().ifPresent(why -> keepsOut(course.people(), Kind.OBSTACLE, app.title() + ": " + why, 0));
        int barred = (int)
                members.stream().filter(it -> !app.audience().includes(it)).count();
        keepsOut(barred, Kind.BARRED, app.title(), barred);
        // who isn't known yet is taken to be like those who are
        Map<Limit, Integer> heads = new LinkedHashMap<>();
        List<Integer> tooFew = new ArrayList<>();
        for (int i = 0; i < course.people(); i++) {
            Owner person = members.isEmpty()
                    ? SOMEBODY
                    : members.get(i % members.size()).user();
            for (Limit limit : catalog.allowance(app, person).limits()) {
                heads.merge(limit, 1, Integer::sum);
                if (limit.counted() instanceof LimitScope.OfUser
                        && limit.most() < course.apps().size()) tooFew.add(limit.most());
            }
        }
        if (!tooFew.isEmpty()) keepsOut(tooFew.size(), Kind.USER_LIMIT, "", Collections.min(tooFew));
        heads.forEach((limit, people) -> checkShared(app, limit, people));
    }

    private void checkShared(App app, Limit limit, int people) {
        switch (limit.counted()) {
            case LimitScope.OfApp _ -> {
                int others = beside.stream()
                        .filter(it -> it.apps().contains(app.id()))
                        .mapToInt(Course::people)
                        .sum();
                keepsOut(people + others - limit.most(), Kind.APP_LIMIT, app.title(), limit.most());
            }
            case LimitScope.OfGroup(var group) ->
                keepsOut(people - limit.most() / course.apps().size(), Kind.GROUP_LIMIT, group, limit.most());
            case LimitScope.OfUser _, LimitScope.OfUserInApp _ -> {}
        }
    }

    private void keepsOut(int people, Kind kind, String name, int count) {
        if (people <= 0) return;
        places = Math.clamp(course.people() - people, 0, places);
        findings.add(new Finding(kind, name, count));
    }
}
