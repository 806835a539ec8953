package org.carrel.feature.courses.model;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.app.AppId;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.LegacyRevision;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;

/// A [Course] in the replicated store. Each field is merged separately. The component names are stored on disk and must
/// not change.
/// @param allowedApps keeps the removal of an app, even if a concurrent list of apps wins
/// @param deleted whether the course was deleted. Deletion is permanent and overrides any concurrent change
public record CourseRecord(
        Latest<String> title,
        Latest<List<String>> groups,
        Latest<List<AppId>> apps,
        Rights allowedApps,
        Latest<Integer> people,
        Latest<Times> times,
        Latest<Boolean> warm,
        Latest<Integer> reserve,
        Latest<Boolean> editors,
        boolean deleted,
        ChangeCounts changes)
        implements Edited {

    /// All edits to a course are counted under this one key in `ChangeCounts`.
    public static final String PLAN = "plan";

    private static final Rights ALL_ALLOWED = new Rights(Map.of(), Right.GIVEN);

    /// The initial record of a new course. It is not a valid course until `set` fills in the fields.
    public static final CourseRecord EMPTY = new CourseRecord(
            Latest.initial(""),
            Latest.initial(List.of()),
            Latest.initial(List.of()),
            ALL_ALLOWED,
            Latest.initial(0),
            Latest.initial(new Times(LocalDateTime.of(1970, 1, 1, 0, 0), "UTC", Duration.ZERO, 0)),
            Latest.initial(false),
            Latest.initial(0),
            Latest.initial(false),
            false,
            ChangeCounts.NONE);

    public CourseRecord {
        // COMPAT(0.10.0): Version 0.10.0 does not have these fields.
        editors = Objects.requireNonNullElse(editors, Latest.initial(false));
        allowedApps = Objects.requireNonNullElse(allowedApps, ALL_ALLOWED);
    }

    /// A [Schedule] in a form that keeps its time zone in JSON.
    public record Times(LocalDateTime first, String zone, Duration length, int weeks) {
        public static Times of(Schedule schedule) {
            return new Times(
                    schedule.first().toLocalDateTime(),
                    schedule.first().getZone().getId(),
                    schedule.length(),
                    schedule.weeks());
        }

        Schedule schedule() {
            return new Schedule(first.atZone(ZoneId.of(zone)), length, weeks);
        }
    }

    /// Returns the course, or empty if the course was deleted.
    public Optional<Course> course(String id) {
        if (deleted) return Optional.empty();
        return Optional.of(new Course(
                id,
                title.value(),
                groups.value(),
                currentApps(),
                people.value(),
                times.value().schedule(),
                warm.value(),
                reserve.value(),
                editors.value()));
    }

    private List<AppId> currentApps() {
        List<AppId> allowed = apps.value().stream()
                .filter(app -> allowedApps.get(app.value()).inForce())
                .toList();
        // COMPAT(c597d6f5): A course needs an app, and an earlier version adds one without lifting its removal.
        return allowed.isEmpty() || apps.fromEarlierVersion() ? apps.value() : allowed;
    }

    /// Returns a copy with the values of `course`. Unchanged fields keep their revisions.
    /// @param by the writer ID of the local store
    public CourseRecord set(Course course, Instant now, String by) {
        LegacyRevision above = changes.revisionOf(PLAN);
        Rights allowed =
                allowedApps.set(course.apps().stream().map(AppId::value).collect(Collectors.toSet()), by);
        List<AppId> removed = currentApps().stream()
                .filter(app -> !course.apps().contains(app))
                .toList();
        for (AppId app : removed) allowed = allowed.revoke(app.value(), by);
        CourseRecord next = new CourseRecord(
                above.setAt(now, title, course.title(), by),
                above.setAt(now, groups, course.groups(), by),
                removed.isEmpty() ? above.setAt(now, apps, course.apps(), by) : apps.revokeAt(now, course.apps(), by),
                allowed,
                above.setAt(now, people, course.people(), by),
                above.setAt(now, times, Times.of(course.schedule()), by),
                above.setAt(now, warm, course.warm(), by),
                above.setAt(now, reserve, course.reserve(), by),
                above.setAt(now, editors, course.editors(), by),
                deleted,
                changes);
        return next.equals(this) ? this : next.with(deleted, changes.increment(PLAN, by));
    }

    public CourseRecord delete(String by) {
        return deleted ? this : with(true, changes.increment(PLAN, by));
    }

    public CourseRecord with(boolean deleted, ChangeCounts changes) {
        return new CourseRecord(
                title, groups, apps, allowedApps, people, times, warm, reserve, editors, deleted, changes);
    }

    public CourseRecord merged(CourseRecord other) {
        return new CourseRecord(
                title.merged(other.title),
                groups.merged(other.groups),
                apps.merged(other.apps),
                allowedApps.merged(other.allowedApps),
                people.merged(other.people),
                times.merged(other.times),
                warm.merged(other.warm),
                reserve.merged(other.reserve),
                editors.merged(other.editors),
                deleted || other.deleted,
                changes.merged(other.changes));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return deleted
                ? Map.of()
                : Map.of(
                        "title", title, "groups", groups, "apps", apps, "people", people, "times", times, "warm", warm,
                        "reserve", reserve, "editors", editors);
    }

    @Override
    public Optional<String> displayName() {
        return Optional.of(title.value());
    }

    @Override
    public boolean wasDeleted() {
        return deleted;
    }
}
