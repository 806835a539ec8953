package org.carrel.feature.courses.assignments;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;

/// Reports early handouts, failed collections and unprotected archives. Every gateway derives the same alerts
/// from the store.
record AssignmentAlerts(CourseStorage storage, InstantSource time) implements AlertSource {
    /// A finished archive never changes, so nothing but another collection or time can clear its alert.
    private static final Duration UNREAD_NOTICE_TIME = Duration.ofDays(3);

    private static final Duration EARLY_NOTICE_TIME = Duration.ofDays(3);

    private static final AlertType EARLY = AlertType.warning(
                    "courses.handout-conflict",
                    "{assignment} of the course {course} was postponed, but a gateway that was out of contact"
                            + " handed it out at the earlier time",
                    "Tell the lecturer that some students may already have the files. The other students"
                            + " receive them at the new time")
            .per("file")
            .clusterWide();
    private static final AlertType FAILED = AlertType.error(
                    "courses.collection-failed",
                    "could not collect {assignment} of the course {course}: {cause}",
                    "Fix the cause. Carrel retries every few minutes, and the archive then includes later changes")
            .per("file")
            .clusterWide();
    private static final AlertType UNREAD = AlertType.warning(
                    "courses.students-unread",
                    "the collection of {assignment} in the course {course} lacks students whose folders could not be read: {count}",
                    "summary.csv in the archive gives the reasons. Fix them, and ask the lecturer to collect again")
            .per("file")
            .clusterWide();
    private static final AlertType UNPROTECTED = AlertType.warning(
                    "courses.archive-unprotected",
                    "could not copy an archive of {assignment} to the storage of the course {course}: {cause}",
                    "Carrel will retry. Check the node and the quota of {home}. For a removed user's files, run `carrel user hand-over`")
            .per("file")
            .clusterWide();
    private static final AlertType LOST = AlertType.error(
                    "courses.archive-lost",
                    "an archive of {assignment} is missing from the storage of the course {course}, and has no other copy",
                    "Start the node that stored {home} before, or restore a backup. To give up the archive, delete the assignment and run `carrel course-files delete`")
            .per("file")
            .clusterWide();

    @Override
    public List<Alert> activeAlerts() {
        Instant now = time.instant();
        return storage.store()
                .all()
                .flatMap(assignment -> Stream.concat(
                        earlyHandout(assignment, now).stream(),
                        assignment.collectionsAt(now).stream().flatMap(it -> alertFor(assignment, it, now).stream())))
                .limit(MAX_ALERTS)
                .toList();
    }

    private Optional<Alert> earlyHandout(Assignment assignment, Instant now) {
        return storage.store()
                .missedPostponement(assignment)
                .filter(start -> !assignment.deleted() && now.isBefore(start.plus(EARLY_NOTICE_TIME)))
                .map(_ -> EARLY.with(
                        "file",
                        CourseFile.handout(assignment.definition()).key(),
                        "assignment",
                        assignment.definition().name(),
                        "course",
                        storage.titleOf(assignment.definition())));
    }

    private Optional<Alert> alertFor(Assignment assignment, WorkCollection collection, Instant now) {
        CourseFile file = CourseFile.archive(assignment, collection);
        Instant finished = collection.finished();
        if (finished == null)
            return collection.problem().isEmpty() || !storage.isActive(assignment)
                    ? Optional.empty()
                    : alert(FAILED, file, "cause", collection.problem());
        StoredFile state = storage.store().stateOf(file);
        StoredFile.Problem problem = state.problem().value();
        if (state.isLost() && !state.erased()) return alert(LOST, file, "cause", problem.message());
        if (!problem.message().isEmpty()
                && !problem.isMissing()
                && storage.lacks(file)
                && !wasDiscarded(assignment, file)) return alert(UNPROTECTED, file, "cause", problem.message());
        if (assignment.deleted()
                || now.isAfter(finished.plus(UNREAD_NOTICE_TIME))
                || DeadlineExtensions.of(storage, assignment).classCollectionsAt(now).stream()
                        .anyMatch(it -> it.due().isAfter(collection.due()))) return Optional.empty();
        long unread = storage.rosters().students(assignment.course()).stream()
                .flatMap(it -> storage.store().workOf(assignment, it.account()).receipt(collection).stream())
                .filter(it -> it.outcome().equals(WorkReceipt.FAILED))
                .count();
        return unread == 0 ? Optional.empty() : alert(UNREAD, file, "count", unread);
    }

    /// COMPAT(0.10.0): In Carrel 0.10.0, an archive ended with its course and its lecturer. That needs no attention
    /// after an upgrade.
    private boolean wasDiscarded(Assignment assignment, CourseFile file) {
        StoredFile state = storage.store().stateOf(file);
        return state.stored() == null
                && state.holder() == null
                && !storage.isActive(assignment)
                && storage.homes().currentOwner(file.requester()).isEmpty();
    }

    private Optional<Alert> alert(AlertType type, CourseFile file, String name, Object value) {
        return Optional.of(type.with(
                "file",
                file.key(),
                "assignment",
                file.assignment().name(),
                "course",
                storage.titleOf(file.assignment()),
                "home",
                HomeInspector.ownerOf(file.course()),
                name,
                value));
    }
}
