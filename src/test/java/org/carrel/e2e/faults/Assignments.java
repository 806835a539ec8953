package org.carrel.e2e.faults;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.e2e.faults.Courses.Course;
import org.carrel.e2e.faults.Gateway.Response;

/// The actions that hand out, answer and collect work.
final class Assignments {
    private static final int MAX_PER_COURSE = 3;
    private static final int MAX_COLLECTIONS = 4;
    private static final int MAX_SUPPLEMENTS = 4;

    private final Model model;
    private final Picker pick;
    private final Courses courses;
    private final Homes homes;
    private final List<Assignment> all = new ArrayList<>();

    Assignments(Model model, Picker pick, Courses courses, Homes homes) {
        this.model = model;
        this.pick = pick;
        this.courses = courses;
        this.homes = homes;
    }

    List<Assignment> current() {
        return all.stream().filter(it -> it.course.exists().isGranted()).toList();
    }

    String handOut(Gateway at) throws Exception {
        Course course = pick.any(courses.all, it -> it.isTaughtAt(at));
        Picker.onlyIf(all.stream().filter(it -> it.course == course).count() < MAX_PER_COURSE);
        String name = "Week" + model.nextNumber();
        Homes.upload(at, course.lecturer(), name + "/sheet", name);
        Map<String, String> request = new HashMap<>(Map.of("name", name, "folder", name));
        if (pick.oneIn(3))
            request.put("start", Instant.now().plus(Duration.ofDays(1)).toString());
        Response created = at.send(course.lecturer(), "POST", course.path() + "/assignments", request);
        Assignment assignment = new Assignment(course, created.require().json());
        if (request.containsKey("start"))
            at.send(course.lecturer(), "POST", assignment.path() + "/start", Map.of())
                    .require();
        all.add(assignment);
        return "handed out " + name + " in " + course.id();
    }

    String answer(Gateway at) throws Exception {
        Assignment assignment = pick.any(current());
        Account student = pick.user(at, it -> assignment.course.student(it).isGrantedAt(at));
        Picker.onlyIf(assignment.hasHandout(at, student));
        String file = homes.uploadFile(at, student, assignment.folder);
        assignment.answers.put(file, student);
        return "answered " + assignment.name + " with " + file;
    }

    String extendDeadline(Gateway at) throws Exception {
        return setDeadline(
                at, taught(at), Instant.now().plus(Duration.ofDays(7)).plusSeconds(model.nextNumber()));
    }

    String extendForStudent(Gateway at) throws Exception {
        Assignment assignment = taught(at);
        Account student = pick.user(at, it -> assignment.course.student(it).isGrantedAt(at));
        Picker.onlyIf(assignment.page(at, at.adminToken()).has("deadline"));
        String end = Instant.now().plus(Duration.ofDays(30)).toString();
        at.send(
                        assignment.course.lecturer(),
                        "POST",
                        assignment.path() + "/students/" + student.name + "/deadline",
                        Map.of("deadline", end))
                .require();
        assignment.extended.add(student);
        return "extended " + assignment.name + " for " + student;
    }

    String correct(Gateway at) throws Exception {
        Assignment assignment = taught(at);
        Picker.onlyIf(assignment.page(at, at.adminToken()).path("corrections").size() < MAX_SUPPLEMENTS);
        String file = "erratum" + model.nextNumber();
        Homes.upload(at, assignment.course.lecturer(), "corrections/" + file, file);
        at.send(
                        assignment.course.lecturer(),
                        "POST",
                        assignment.path() + "/corrections",
                        Map.of("folder", "corrections/" + file))
                .require();
        return "corrected " + assignment.name + " with " + file;
    }

    String returnFeedback(Gateway at) throws Exception {
        Assignment assignment = taught(at);
        Account student = pick.user(at, it -> assignment.course.student(it).isGrantedAt(at));
        Picker.onlyIf(assignment
                        .page(at, student.validToken().orElseThrow())
                        .path("feedback")
                        .size()
                < MAX_SUPPLEMENTS);
        String folder = "marked" + model.nextNumber();
        Homes.upload(at, assignment.course.lecturer(), folder + "/note", student.name);
        at.send(
                        assignment.course.lecturer(),
                        "POST",
                        assignment.path() + "/feedback",
                        Map.of("folder", folder, "user", student.name))
                .require();
        return "returned " + assignment.name + " to " + student;
    }

    /// Collects now, or lets a deadline pass.
    String collect(Gateway at) throws Exception {
        Assignment assignment = taught(at);
        List<String> earlier = collectionsOf(at, assignment);
        Picker.onlyIf(earlier.size() < MAX_COLLECTIONS);
        if (pick.oneIn(3)) {
            Instant deadline = Instant.now().plusSeconds(3);
            Log.line("%s: %s", at, setDeadline(at, assignment, deadline));
            Thread.sleep(Duration.between(Instant.now(), deadline));
        } else
            at.send(assignment.course.lecturer(), "POST", assignment.path() + "/collections", Map.of())
                    .require();
        for (String id : collectionsOf(at, assignment))
            if (!earlier.contains(id)) assignment.collections.putIfAbsent(id, Set.copyOf(assignment.answers.keySet()));
        return "collecting " + assignment.name + ": " + assignment.collections.keySet();
    }

    /// The students must keep their answers.
    String delete(Gateway at) throws Exception {
        Assignment assignment = taught(at);
        all.remove(assignment);
        at.send(assignment.course.lecturer(), "DELETE", assignment.path(), Map.of())
                .require();
        return "deleted " + assignment.name;
    }

    /// The archives of the course's remaining assignments must stay.
    String deleteUnusedFiles(Gateway at) throws Exception {
        Course course = pick.any(courses.all);
        Response response = at.withAdminToken("DELETE", "course-files/" + course.id(), Map.of());
        return (response.isOk() ? "deleted the unused files of " : "deleted no files of ") + course.id();
    }

    private static String setDeadline(Gateway at, Assignment assignment, Instant time) throws Exception {
        String text = time.truncatedTo(ChronoUnit.SECONDS).toString();
        return assignment.deadline.change(
                at,
                text,
                () -> at.send(
                                assignment.course.lecturer(),
                                "POST",
                                assignment.path() + "/deadline",
                                Map.of("deadline", text))
                        .require());
    }

    private static List<String> collectionsOf(Gateway at, Assignment assignment) throws Exception {
        return assignment.page(at, at.adminToken()).get("collections").findValuesAsText("id");
    }

    private Assignment taught(Gateway at) throws Exception {
        Assignment assignment = pick.any(all, it -> it.course.isTaughtAt(at));
        Picker.onlyIf(!assignment.page(at, at.adminToken()).has("start"));
        return assignment;
    }
}
