package org.carrel.feature.courses;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.cluster.History;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.text.Message;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Meeting;
import org.carrel.feature.courses.teaching.EnrollmentService;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoints for courses. A course's plan is visible only to administrators, to its lecturers, and
/// (while the course has no members) to users who manage all of its apps.
public record CourseResources(
        Courses courses, History history, CourseMapper mapper, EnrollmentService members, Audit audit) {
    public static final String COURSE_OPTIONS = ApiProtocol.ROOT + "/course-options";

    public static final String COURSES = ApiProtocol.ROOT + "/courses";

    private static final String COURSE_PATH = COURSES + "/{id}";
    private static final String NOT_FOUND = "the course does not exist, or you do not manage the course's apps";
    private static final String READ_ONLY = "the course cannot be changed: either the course is defined"
            + " in the settings file, or this node is not a gateway";

    public List<Route> routes() {
        return List.of(
                Route.get(
                                COURSES,
                                "listCourses",
                                "List your courses, and show whether the cluster has enough capacity for each course")
                        .requires(AccessRule.USE)
                        .answersList(
                                CourseInfo.class,
                                "the response lists the courses, sorted by the time of their next meeting")
                        .handledBy(call ->
                                ApiCall.items(mapper.infos(managedCourses(call).toList()))),
                Route.get(COURSE_OPTIONS, "courseOptions", "List the apps and groups that you can use in a course")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                CourseOptions.class,
                                "the response lists the apps and groups that you can use."
                                        + " The lists are empty if you do not manage any app")
                        .handledBy(call -> ApiCall.json(
                                200,
                                mapper.options(call.caller(), members.rosters().appsFor(call.caller())))),
                Route.post(COURSES, "planCourse", "Schedule a course")
                        .requires(AccessRule.USE)
                        .requestBody(CourseRequest.class)
                        .answers(
                                201,
                                CourseInfo.class,
                                "the course was created; all nodes receive the course within seconds")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(call -> save(call, 201, UUID.randomUUID().toString())),
                Route.post(COURSE_PATH, "changeCourse", "Replace the schedule of a course")
                        .requires(AccessRule.USE)
                        .requestBody(CourseRequest.class)
                        .answers(200, CourseInfo.class, "the updated course")
                        .fails(404, NOT_FOUND)
                        .fails(409, READ_ONLY)
                        .handledBy(call -> save(call, 200, requireCourse(call).id())),
                Route.delete(
                                COURSE_PATH,
                                "deleteCourse",
                                "Delete a course; the sessions of its participants keep running")
                        .requires(AccessRule.USE)
                        .answersNoContent("the course was deleted")
                        .fails(404, NOT_FOUND)
                        .fails(409, READ_ONLY)
                        .handledBy(this::delete),
                Route.get(
                                COURSE_PATH + "/attendance",
                                "attendance",
                                "Show who attended a course meeting and which sessions"
                                        + " failed. Only meetings from the last month are available")
                        .requires(AccessRule.USE)
                        .parameter(
                                "week",
                                Type.INTEGER,
                                "select a course meeting by its number. The default is 1, the first meeting")
                        .answers(
                                200,
                                AttendanceInfo.class,
                                "the response lists the participants of the meeting and their sessions")
                        .fails(404, NOT_FOUND)
                        .handledBy(this::attendance));
    }

    private Answer save(ApiCall call, int status, String id) throws IOException, InterruptedException {
        Course course;
        try {
            course = call.body(CourseRequest.class).course(id);
            requireApps(call, course);
            courses.store().put(requireEditable(call, course));
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, String.valueOf(invalid.getMessage()));
        }
        if (status == 201) members.addCreator(course, call);
        recordAudit(call, course, Json.text(CourseRequest.of(course)));
        return ApiCall.json(status, mapper.infos(List.of(course)).getFirst());
    }

    private void requireApps(ApiCall call, Course course) {
        List<AppId> managed =
                courses.appsOf(call.caller()).stream().map(App::id).toList();
        List<AppId> taught =
                members.rosters().appsFor(call.caller()).stream().map(App::id).toList();
        for (AppId app : course.apps()) {
            if (managed.contains(app)) continue;
            if (!taught.contains(app))
                throw call.refuse(
                        403,
                        Message.of(
                                "course.not-manager",
                                "you are not a manager of the app {app}; ask an administrator to add you to"
                                        + " the app's `managers` setting",
                                app));
            // A lower reservation applies to all users of the app, not only to the class.
            if (course.reserve() < Course.RESERVE_ALL)
                throw call.refuse(
                        403,
                        Message.of(
                                "course.share-needs-manager",
                                "only a manager of the app {app} can reserve less than 100%",
                                app));
            // The members of a group have not agreed to join the lecturer's course.
            if (course.editors() && !course.groups().isEmpty())
                throw call.refuse(
                        403,
                        Message.of(
                                "course.groups-need-manager",
                                "only a manager of the app {app} can start editors for groups",
                                app));
        }
    }

    private Answer delete(ApiCall call) throws IOException, InterruptedException {
        Course course = requireEditable(call, requireCourse(call));
        members.removeAll(course, call);
        courses.store().delete(course);
        recordAudit(call, course, "");
        return Answer.empty(204);
    }

    private Answer attendance(ApiCall call) throws InterruptedException {
        Course course = requireCourse(call);
        // The attendance includes users who have not joined the course.
        if (!courses.isManagedBy(course, call.caller()))
            throw call.refuse(404, "only the managers of the course's apps can see the attendance");
        List<Meeting> meetings = course.schedule().meetings().toList();
        Meeting meeting = meetings.get(call.number("week", 1, 1, meetings.size()) - 1);
        return ApiCall.json(
                200, mapper.info(CourseAttendance.of(course, meeting, courses, history, mapper.usage()), call));
    }

    private Stream<Course> managedCourses(ApiCall call) {
        return courses.all().stream()
                .filter(it -> members.rosters().allows(call.caller(), it.id(), CourseAction.MANAGE)
                        || courses.isManagedBy(it, call.caller())
                                && !members.rosters().hasMembers(it));
    }

    private Course requireCourse(ApiCall call) {
        return managedCourses(call)
                .filter(it -> it.id().equals(call.pathParameter("id")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, "course not found; see " + COURSES + " for your courses"));
    }

    private Course requireEditable(ApiCall call, Course course) {
        if (Courses.isFromSettings(course))
            throw call.refuse(
                    409,
                    "this course is defined in the settings file; to change"
                            + " the course, edit the app's warm.calendar setting");
        if (!courses.isReplicated().getAsBoolean())
            throw call.refuse(409, "this node does not have the gateway role; schedule the course on a gateway node");
        return course;
    }

    private void recordAudit(ApiCall call, Course course, String plan) {
        audit.note(call.auditEntry(EventType.COURSE)
                .with("course", course.id())
                .with("plan", plan)
                .withRequest(call.head()));
    }
}
