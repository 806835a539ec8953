package org.carrel.feature.courses;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.carrel.domain.app.AppId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Schedule;
import org.jspecify.annotations.Nullable;

/// A course as somebody plans it; nodes keep it and tell it each other in the same words.
/// @param title   at most 80 characters
/// @param groups  whose members come, at most 20
/// @param apps    of which each person has a session, at most 10
/// @param people  who are expected
/// @param begins  the first meeting by the wall clock, such as `2026-10-05T09:00`
/// @param zone    of that clock, such as `Europe/Paris`
/// @param minutes of each meeting, at most 12 hours
/// @param weeks   in a row; absent: 1
/// @param warm    whether sessions are started ahead; absent: they are
/// @param reserve percent of an app's memory and cores that a session is counted with meanwhile; absent: 100
@JsonInclude(JsonInclude.Include.NON_NULL)
public record CourseRequest(
        String title,
        @Nullable List<String> groups,
        List<String> apps,
        int people,
        String begins,
        String zone,
        int minutes,
        @Nullable Integer weeks,
        @Nullable Boolean warm,
        @Nullable Integer reserve) {
    private static final int NAME_MOST = 80;
    private static final int GROUPS_MOST = 20;
    private static final int APPS_MOST = 10;
    private static final int MINUTES_MOST = 12 * 60;

    public static CourseRequest of(Course course) {
        Schedule schedule = course.schedule();
        return new CourseRequest(
                course.title(),
                course.groups(),
                course.apps().stream().map(AppId::value).toList(),
                course.people(),
                schedule.first().toLocalDateTime().toString(),
                schedule.first().getZone().getId(),
                (int) schedule.length().toMinutes(),
                schedule.weeks(),
                course.warm(),
                course.reserve());
    }

    /// @throws IllegalArgumentException with a sentence, when it makes no sense
    public Course course(String id) {
        require(isName(title), "title: must be a single line of 1 to " + NAME_MOST + " characters");
        require(minutes <= MINUTES_MOST, "a meeting can last at most 12 hours");
        return new Course(
                id,
                title.strip(),
                names("groups", groups, GROUPS_MOST),
                names("apps", apps, APPS_MOST).stream().map(AppId::new).toList(),
                people,
                new Schedule(first(), Duration.ofMinutes(minutes), weeks == null ? 1 : weeks),
                warm == null || warm,
                reserve == null ? Course.RESERVE_ALL : reserve);
    }

    private ZonedDateTime first() {
        try {
            LocalDateTime local = LocalDateTime.parse(String.valueOf(begins));
            require(
                    local.getYear() >= 2000 && local.getYear() < 3000,
                    "begins: the year " + local.getYear() + " is out of range");
            return local.atZone(ZoneId.of(String.valueOf(zone)));
        } catch (DateTimeException unread) {
            throw new IllegalArgumentException(
                    "the field `begins` must be a local time such as"
                            + " 2026-10-05T09:00, and `zone` must be a time zone such as Europe/Paris",
                    unread);
        }
    }

    private static List<String> names(String field, @Nullable List<String> names, int most) {
        if (names == null) return List.of();
        require(
                names.size() <= most && names.stream().allMatch(CourseRequest::isName),
                field + ": must be a list of at most " + most + " valid names");
        return names;
    }

    private static boolean isName(@Nullable String text) {
        return text != null
                && !text.isBlank()
                && text.length() <= NAME_MOST
                && text.chars().noneMatch(Character::isISOControl);
    }
}
