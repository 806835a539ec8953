package org.carrel.feature.courses.assignments;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.web.page.DeepLink;

/// Describes assignments for the REST API.
/// @param apps returns the apps of a course
record AssignmentMapper(
        CourseStorage storage,
        Handouts handouts,
        Supplements supplements,
        Function<String, List<App>> apps,
        ActiveUsers active,
        InstantSource time) {
    AssignmentInfo forStaff(Assignment assignment) {
        return describe(assignment, storage.rosters().students(assignment.course()), true);
    }

    AssignmentInfo forStudent(Assignment assignment, CourseMember student) {
        return describe(assignment, List.of(student), false);
    }

    private AssignmentInfo describe(Assignment assignment, List<CourseMember> students, boolean forStaff) {
        AssignmentStore store = storage.store();
        List<AssignmentInfo.WaitingStudent> waiting = students.stream()
                .filter(it -> !handouts.isDelivered(assignment, it.account()))
                .map(it -> new AssignmentInfo.WaitingStudent(
                        it.user().value(),
                        it.name(),
                        store.workOf(assignment, it.account()).problem().value()))
                .toList();
        StudentProgress own = forStaff
                ? StudentProgress.empty(assignment.definition())
                : store.progressOf(assignment, students.getFirst().account());
        List<Supplement> visible = store.supplementsOf(assignment).stream()
                .filter(it -> forStaff
                        || hasReceived(assignment, it, students.getFirst().account()))
                .toList();
        List<Supplement> feedback =
                visible.stream().filter(it -> !it.corrects()).toList();
        Set<String> feedbackIds = feedback.stream().map(Supplement::id).collect(Collectors.toSet());
        String folder = assignment.definition().studentFolder().value();
        Optional<App> editor = apps.apply(assignment.course()).stream()
                .filter(it -> DeepLink.toFolder(it, folder).isPresent())
                .findFirst();
        return new AssignmentInfo(
                assignment.id(),
                assignment.definition().name(),
                folder,
                own.deadlineOf(assignment),
                assignment.deleted(),
                students.size() - waiting.size(),
                waiting,
                assignment.collectionsAt(time.instant()).stream()
                        .map(it -> describe(assignment, it, students, forStaff))
                        .filter(it -> forStaff || !it.receipts().isEmpty())
                        .toList(),
                own.extensionOf(assignment).isPresent(),
                store.scheduledStart(assignment).orElse(null),
                editor.flatMap(it -> DeepLink.toFolder(it, folder)).orElse(filesLink(folder)),
                editor.map(App::title).orElse(null),
                forStaff
                        ? store.stateOf(CourseFile.handout(assignment.definition()))
                                .leftOut()
                                .value()
                        : List.of(),
                visible.stream()
                        .filter(Supplement::corrects)
                        .map(it -> new AssignmentInfo.CorrectionInfo(it.id(), it.created(), it.names()))
                        .toList(),
                forStaff
                        ? List.of()
                        : feedback.stream().map(it -> describe(assignment, it)).toList(),
                (int) (forStaff ? store.allProgress(assignment) : Stream.of(own))
                        .filter(it ->
                                !Collections.disjoint(feedbackIds, it.received().keySet()))
                        .count(),
                forStaff ? store.missedPostponement(assignment).orElse(null) : null);
    }

    /// Nothing checks a moved home again after the assignment has been deleted.
    private boolean hasReceived(Assignment assignment, Supplement supplement, AccountId student) {
        return assignment.deleted()
                ? storage.store().progressOf(assignment, student).received().containsKey(supplement.id())
                : supplements.isDelivered(assignment, supplement, student);
    }

    private static String filesLink(String folder) {
        return "/files?path=" + URLEncoder.encode(folder, StandardCharsets.UTF_8);
    }

    private static AssignmentInfo.FeedbackInfo describe(Assignment assignment, Supplement feedback) {
        return new AssignmentInfo.FeedbackInfo(
                feedback.created(),
                assignment.definition().feedbackFolder(feedback).value());
    }

    private AssignmentInfo.CollectionInfo describe(
            Assignment assignment, WorkCollection collection, List<CourseMember> students, boolean forStaff) {
        AssignmentStore store = storage.store();
        CourseFile archive = CourseFile.archive(assignment, collection);
        StoredFile stored = store.stateOf(archive);
        String message = stored.problem().value().message();
        String problem = forStaff && !message.isEmpty() ? message : null;
        List<AssignmentInfo.StudentReceipt> receipts = new ArrayList<>();
        Map<String, Integer> statuses = new TreeMap<>();
        if (hasArchive(assignment, collection)) {
            for (CourseMember student : students)
                store.workOf(assignment, student.account())
                        .receipt(collection)
                        .filter(it ->
                                !forStaff || !it.outcome().equals(WorkReceipt.COMPLETE) || it.replicaTime() != null)
                        .ifPresent(it -> receipts.add(new AssignmentInfo.StudentReceipt(
                                student.user().value(),
                                student.name(),
                                forStaff ? it.withoutNames() : it,
                                store.progressOf(assignment, student.account())
                                        .changesIn(collection)
                                        .leftOut())));
            for (AccountId student : forStaff
                    ? store.allStudents(assignment)
                    : List.of(students.getFirst().account()))
                collected(assignment, collection, student)
                        .ifPresent(it -> statuses.merge(it.status(), 1, Integer::sum));
        }
        return new AssignmentInfo.CollectionInfo(
                collection.id(),
                collection.due(),
                collection.finished(),
                forStaff ? collection.problem() : "",
                storage.lacks(archive) ? problem : null,
                storage.lacks(archive) || stored.holder() != null ? null : problem,
                statuses.values().stream().mapToInt(Integer::intValue).sum(),
                receipts,
                statuses);
    }

    private boolean hasArchive(Assignment assignment, WorkCollection collection) {
        return collection.hasArchive()
                && !storage.store()
                        .stateOf(CourseFile.archive(assignment, collection))
                        .isLost();
    }

    private Optional<StudentInfo.CollectedFolder> collected(
            Assignment assignment, WorkCollection collection, AccountId student) {
        StudentProgress progress = storage.store().progressOf(assignment, student);
        return storage.store()
                .workOf(assignment, student)
                .receipt(collection)
                .filter(WorkReceipt::wasRead)
                .map(it -> new StudentInfo.CollectedFolder(
                        collection.id(),
                        it.time(),
                        progress.changesIn(collection).status(progress.deadlineOf(assignment))));
    }

    List<StudentInfo> rows(Assignment assignment, List<CourseMember> students) {
        List<Supplement> all = storage.store().supplementsOf(assignment);
        List<WorkCollection> finished = assignment.collectionsAt(time.instant()).stream()
                .filter(it -> hasArchive(assignment, it))
                .toList();
        // The staff may know only about the sessions of the course's own apps.
        List<App> ownApps = apps.apply(assignment.course());
        Set<Owner> working =
                active.using(id -> ownApps.stream().anyMatch(app -> app.id().equals(id)));
        return students.stream()
                .map(it -> row(assignment, it, all, finished, working.contains(it.user())))
                .toList();
    }

    private StudentInfo row(
            Assignment assignment,
            CourseMember student,
            List<Supplement> all,
            List<WorkCollection> finished,
            boolean isActive) {
        AccountId account = student.account();
        StudentProgress progress = storage.store().progressOf(assignment, account);
        List<Supplement> own = all.stream().filter(it -> it.goesTo(account)).toList();
        List<Supplement> arrived = own.stream()
                .filter(it -> supplements.isDelivered(assignment, it, account))
                .toList();
        boolean hasHandout = handouts.isDelivered(assignment, account);
        return new StudentInfo(
                student.user().value(),
                student.name(),
                progress.deadlineOf(assignment),
                progress.extensionOf(assignment).isPresent(),
                !hasHandout || arrived.size() < own.size(),
                (hasHandout
                                ? progress.problem()
                                : storage.store().workOf(assignment, account).problem())
                        .value(),
                finished.stream()
                        .flatMap(it -> collected(assignment, it, account).stream())
                        .toList(),
                arrived.reversed().stream()
                        .filter(it -> !it.corrects())
                        .map(Supplement::created)
                        .findFirst()
                        .orElse(null),
                isActive ? true : null);
    }
}
