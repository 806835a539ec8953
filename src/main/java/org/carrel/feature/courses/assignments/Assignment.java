package org.carrel.feature.courses.assignments;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.HomePath;
import org.jspecify.annotations.Nullable;

/// A folder that is handed out to a course's students. The component names are stored and must not change.
/// @param gateway the name of the gateway that hands out and collects this assignment
/// @param collections the collections by their IDs
/// @param deleted whether the assignment was deleted, which is permanent
public record Assignment(
        Definition definition,
        Latest<Deadline> deadline,
        Latest<String> gateway,
        Map<String, Latest<WorkCollection>> collections,
        boolean deleted)
        implements Dependent {
    static final int MAX_COLLECTIONS = 20;
    /// Students whose extensions end at the same time share one collection.
    static final int MAX_COLLECTIONS_WITH_EXTENSIONS = 100;
    /// How long after its creation an assignment can be due.
    static final Duration MAX_TIME_TO_DEADLINE = Duration.ofDays(365);
    private static final Duration RETENTION = Duration.ofDays(400);
    /// The maximum number of code points that a folder name takes from a title. Each needs up to 4 of a name's 255
    /// bytes.
    private static final int MAX_FOLDER_NAME_LENGTH = 40;

    /// The part of an assignment that never changes.
    /// @param path the course's and the assignment's folder, which end with the assignment's random ID. The path
    ///     therefore never names a folder that exists for another purpose
    /// @param author the staff member who handed out the folder
    public record Definition(String id, String course, String name, String path, AccountId author, Instant created) {
        static Definition of(String id, String course, String courseTitle, String name, AccountId author, Instant now) {
            return new Definition(
                    id, course, name, folderName(courseTitle) + "/" + folderName(name) + "-" + id, author, now);
        }

        HomePath studentFolder() {
            return new HomePath("Courses/" + path);
        }

        /// Feedback is stored beside the student's folder, so that it is not collected as work.
        HomePath feedbackFolder(Supplement feedback) {
            return new HomePath(studentFolder().value() + "-feedback/" + feedback.id());
        }

        String staffFolder() {
            return "Teaching/" + path;
        }

        HomePath handoutFolder() {
            return new HomePath(staffFolder() + "/handout");
        }

        /// An empty folder that a home gets after the whole handout. If a home has it, any file that is missing from
        /// the
        /// handout was deleted by the user, and not lost in a failover.
        HomePath handoutMarker() {
            return new HomePath(".carrel/handouts/" + id);
        }

        String archiveName(WorkCollection collection) {
            return folderName(name) + "-" + collection.id() + ".zip";
        }

        HomePath archivePath(WorkCollection collection) {
            return new HomePath(staffFolder() + "/" + archiveName(collection));
        }

        Instant expires() {
            return created.plus(RETENTION);
        }
    }

    /// @param time null if the assignment is only collected on request
    /// @param setBy the staff member who receives a copy of the archive
    public record Deadline(@Nullable Instant time, AccountId setBy) {}

    public Assignment {
        collections = Map.copyOf(collections);
    }

    static Assignment of(Definition definition, @Nullable Instant deadline, NodeName gateway) {
        return new Assignment(
                definition,
                Latest.initial(new Deadline(deadline, definition.author())),
                Latest.initial(gateway.value()),
                Map.of(),
                false);
    }

    /// Keeps only letters and digits, so that the result is neither a path nor a hidden name.
    private static String folderName(String title) {
        int[] start = title.codePoints().limit(MAX_FOLDER_NAME_LENGTH).toArray();
        String name = new String(start, 0, start.length)
                .replaceAll("[^\\p{L}\\p{M}\\p{N}]+", "-")
                .replaceAll("^-|-$", "");
        return name.isEmpty() ? "untitled" : name;
    }

    String id() {
        return definition.id();
    }

    String course() {
        return definition.course();
    }

    /// Returns the collections, newest first. They include that of a deadline that has passed, even if no gateway
    /// has started it yet.
    List<WorkCollection> collectionsAt(Instant now) {
        Map<String, WorkCollection> all = new TreeMap<>(Comparator.reverseOrder());
        Instant due = deadline.value().time();
        if (due != null && !due.isAfter(now)) {
            WorkCollection atDeadline =
                    WorkCollection.pending(due, deadline.value().setBy());
            all.put(atDeadline.id(), atDeadline);
        }
        collections.forEach((id, collection) -> all.put(id, collection.value()));
        return List.copyOf(all.values());
    }

    /// Returns whether the work was collected, and no deadline or collection is pending.
    boolean isCollected() {
        return !collections.isEmpty() && collectionsAt(Instant.MAX).stream().allMatch(WorkCollection::hasArchive);
    }

    Assignment withDeadline(Deadline next, Instant now, String writer) {
        return new Assignment(definition, deadline.setAt(now, next, writer), gateway, collections, deleted);
    }

    Assignment withGateway(NodeName next, String writer) {
        return new Assignment(definition, deadline, gateway.set(next.value(), writer), collections, deleted);
    }

    Assignment withCollection(WorkCollection next, String writer) {
        Map<String, Latest<WorkCollection>> all = new HashMap<>(collections);
        all.merge(
                next.id(),
                new Latest<>(1, writer, next),
                (known, _) -> known.value().hasArchive() ? known : known.set(next, writer));
        return new Assignment(definition, deadline, gateway, all, deleted);
    }

    Assignment delete() {
        return new Assignment(definition, deadline, gateway, collections, true);
    }

    Assignment merged(Assignment other) {
        Map<String, Latest<WorkCollection>> all = new HashMap<>(collections);
        other.collections.forEach((id, collection) -> all.merge(id, collection, Assignment::preferFinished));
        return new Assignment(
                definition,
                deadline.merged(other.deadline),
                gateway.merged(other.gateway),
                all,
                deleted || other.deleted);
    }

    private static Latest<WorkCollection> preferFinished(Latest<WorkCollection> one, Latest<WorkCollection> other) {
        if (one.value().hasArchive() == other.value().hasArchive()) return one.merged(other);
        return one.value().hasArchive() ? one : other;
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return deleted ? Map.of() : Map.of("deadline", deadline);
    }

    @Override
    public Optional<String> displayName() {
        return Optional.of(definition.name);
    }

    @Override
    public List<String> ownerIds(String key) {
        return List.of(course());
    }

    @Override
    public boolean wasDeleted() {
        return deleted;
    }
}
