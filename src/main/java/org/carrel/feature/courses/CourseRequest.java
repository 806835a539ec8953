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

/// The definition of a course. Nodes also use this format to store and replicate courses.
/// @param title the title, of at most 80 characters
/// @param groups up to 20 groups whose members attend
/// @param apps up to 10 apps; each participant has one session of each app
/// @param people the expected number of participants
/// @param begins the local start time of the first meeting, such as `2026-10-05T09:00`
/// @param zone the time zone, such as `Europe/Paris`
/// @param minutes the length of each meeting, at most 12 hours
/// @param weeks the number of consecutive weeks; defaults to 1
/// @param warm whether sessions are started in advance; defaults to true
/// @param reserve the percentage of an app's memory and cores that is reserved for each session during a meeting;
///     defaults to 100
/// @param editors whether each student's own editors are started before a meeting; defaults to false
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
        @Nullable Integer reserve,
        @Nullable Boolean editors) {
    private static final int MAX_NAME_LENGTH = 80;
    private static final int MAX_GROUPS = 20;
    private static final int MAX_APPS = 10;
    private static final int MAX_MINUTES = 12 * 60;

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
                course.reserve(),
                course.editors() ? true : null);
    }

    CourseRequest withEditors(boolean isOn) {
        return new CourseRequest(title, groups, apps, people, begins, zone, minutes, weeks, warm, reserve, isOn);
    }

    /// @throws IllegalArgumentException if a field is invalid; the message gives the reason
    public Course course(String id) {
        require(isName(title), "title: must be a single line of 1 to " + MAX_NAME_LENGTH + " characters");
        require(minutes <= MAX_MINUTES, "a meeting can last at most 12 hours");
        return new Course(
                id,
                title.strip(),
                names("groups", groups, MAX_GROUPS),
                names("apps", apps, MAX_APPS).stream().map(AppId::new).toList(),
                people,
                new Schedule(firstMeeting(), Duration.ofMinutes(minutes), weeks == null ? 1 : weeks),
                warm == null || warm,
                reserve == null ? Course.RESERVE_ALL : reserve,
                Boolean.TRUE.equals(editors));
    }

    private ZonedDateTime firstMeeting() {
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

    private static List<String> names(String field, @Nullable List<String> names, int maxCount) {
        if (names == null) return List.of();
        require(
                names.size() <= maxCount && names.stream().allMatch(CourseRequest::isName),
                field + ": must be a list of at most " + maxCount + " valid names");
        return names;
    }

    private static boolean isName(@Nullable String text) {
        return text != null
                && !text.isBlank()
                && text.length() <= MAX_NAME_LENGTH
                && text.chars().noneMatch(Character::isISOControl);
    }
}
