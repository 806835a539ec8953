package org.carrel.e2e.faults;

import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.carrel.e2e.faults.Picker.NotApplicable;

/// The actions on courses and their members. A student has a course's group exactly while being enrolled.
final class Courses {
    private static final int MAX_COURSES = 2;

    record Course(String id, Account lecturer, Right exists, Map<Account, Right> students) {
        Right student(Account account) {
            return students.computeIfAbsent(account, _ -> new Right(false));
        }

        /// Administrators write this name into their settings, so it is the same in every version.
        String group() {
            return "course-"
                    + UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8))
                            .toString()
                            .substring(24);
        }

        String path() {
            return "courses/" + id;
        }

        boolean isTaughtAt(Gateway at) {
            return exists.isGrantedAt(at) && lecturer.canWorkAt(at);
        }
    }

    final List<Course> all = new ArrayList<>();

    private final Cluster cluster;
    private final Model model;
    private final Picker pick;

    Courses(Cluster cluster, Model model, Picker pick) {
        this.cluster = cluster;
        this.model = model;
        this.pick = pick;
    }

    static Map<String, ?> plan(String title) {
        return Map.of(
                "title",
                title,
                "apps",
                List.of("stub"),
                "people",
                1,
                "begins",
                LocalDate.now().plusDays(9) + "T09:00",
                "zone",
                "UTC",
                "minutes",
                60);
    }

    /// An administrator who plans a course does not become its lecturer.
    String create(Gateway at) throws Exception {
        Picker.onlyIf(all.stream().filter(it -> it.isTaughtAt(at)).count() < MAX_COURSES);
        Account lecturer = pick.user(at, it -> !it.member(Account.ADMIN).isGrantedAt(at));
        String id = at.send(lecturer, "POST", "courses", plan("Course" + model.nextNumber()))
                .require()
                .json()
                .get("id")
                .asText();
        all.add(new Course(id, lecturer, Right.grantedAt(at), new LinkedHashMap<>()));
        return "planned the course " + id + " as " + lecturer;
    }

    String rename(Gateway at) throws Exception {
        Course course = existing(at);
        at.withAdminToken("POST", course.path(), plan("Course" + model.nextNumber()))
                .require();
        return "renamed the course " + course.id;
    }

    String delete(Gateway at) throws Exception {
        Course course = existing(at);
        at.withAdminToken("DELETE", course.path(), Map.of()).requireRevoked();
        course.exists.set(at, false);
        return "deleted the course " + course.id;
    }

    String enroll(Gateway at) throws Exception {
        Course course = existing(at);
        Account user =
                pick.user(at, it -> it != course.lecturer && !course.student(it).isGrantedAt(at));
        at.withAdminPassword("POST", course.path() + "/members", Map.of("user", user.name, "role", "student"))
                .require();
        at.send(user, "POST", course.path() + "/membership", Map.of()).require();
        course.student(user).set(at, true);
        return "enrolled " + user + " in " + course.id;
    }

    String unenroll(Gateway at) throws Exception {
        Course course = existing(at);
        Account user = pick.user(at, it -> course.student(it).isGrantedAt(at));
        if (pick.oneIn(2))
            at.send(user, "DELETE", course.path() + "/membership", Map.of()).requireRevoked();
        else
            at.withAdminToken("DELETE", course.path() + "/members/" + user.name, Map.of())
                    .requireRevoked();
        course.student(user).set(at, false);
        return "removed " + user + " from " + course.id;
    }

    List<String> wrongMembers() throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : cluster.gateways) {
            Comparison comparison = new Comparison(at, violations);
            List<String> listed = at.show("courses").findValuesAsText("id");
            for (Course course : all)
                comparison.expect(course.exists.isGranted(), listed.contains(course.id), "the course " + course.id);
            for (Account user : model.activeAccounts()) checkStudent(comparison, user);
        }
        return violations;
    }

    private void checkStudent(Comparison comparison, Account user) throws Exception {
        Gateway at = comparison.gateway();
        String groups = at.get(user, "me").require().json().get("groups").toString();
        List<String> joined = at.get(user, "course-memberships")
                .require()
                .json()
                .get("items")
                .valueStream()
                .filter(it -> it.get("accepted").asBoolean())
                .map(it -> it.get("id").asText())
                .toList();
        for (Course course : all) {
            if (course.lecturer == user) continue;
            boolean expected = isEnrolled(course, user);
            comparison.expect(expected, joined.contains(course.id), user + " is a student of " + course.id);
            comparison.expect(expected, groups.contains(course.group()), user + " has the group of " + course.id);
        }
    }

    /// Where the model allows two results, the first node's class list decides.
    private boolean isEnrolled(Course course, Account user) throws Exception {
        if (!course.exists.isGranted()) return false;
        if (!course.student(user).isContested()) return course.student(user).isGranted();
        return cluster.gateways
                .getFirst()
                .show(course.path() + "/members")
                .findValuesAsText("user")
                .contains(user.name);
    }

    void settle() throws Exception {
        for (Course course : all) {
            for (Account user : model.accounts) course.student(user).settle(isEnrolled(course, user));
            course.exists.settle();
        }
    }

    private Course existing(Gateway at) throws NotApplicable {
        return pick.any(all, it -> it.exists.isGrantedAt(at));
    }
}
