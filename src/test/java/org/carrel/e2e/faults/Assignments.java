package org.carrel.e2e.faults;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.e2e.faults.Courses.Course;
import org.carrel.e2e.faults.Gateway.Response;
import org.carrel.e2e.faults.Picker.NotApplicable;

/// The actions that hand out, answer and collect work.
final class Assignments {
    private static final int MAX_PER_COURSE = 3;
    private static final int MAX_COLLECTIONS = 4;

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
        Response created = at.send(
                course.lecturer(), "POST", course.path() + "/assignments", Map.of("name", name, "folder", name));
        all.add(new Assignment(course, created.require().json()));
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

    private Assignment taught(Gateway at) throws NotApplicable {
        return pick.any(all, it -> it.course.isTaughtAt(at));
    }
}
