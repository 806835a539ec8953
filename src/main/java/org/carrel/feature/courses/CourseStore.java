package org.carrel.feature.courses;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.time.DateTimeException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.base.file.WriteFault;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.CourseRecord;

/// The planned courses in the replicated store. Gateways write them, and agents read them to start sessions in advance.
public final class CourseStore {
    static final int MAX_COURSES = 500;

    /// The maximum number of records, including those of deleted courses.
    private static final int MAX_RECORDS = 50_000;

    public static final RecordType<CourseRecord> TYPE = RecordType.of(
                    "courses", CourseRecord.class, CourseRecord::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES)
            .validIf(CourseStore::isValid);

    private final ReplicatedMap<CourseRecord> records;
    /// Guarded by the lock of `records`.
    private final Map<String, Course> byId = new TreeMap<>();
    private volatile List<Course> courses = List.of();

    public CourseStore(ReplicatedMap<CourseRecord> records) {
        this.records = records;
        records.subscribe((id, record) -> {
            record.course(id).ifPresentOrElse(course -> byId.put(id, course), () -> byId.remove(id));
            courses = List.copyOf(byId.values());
        });
        records.warnNear("planned-courses", MAX_COURSES, () -> courses.size());
    }

    private static boolean isValid(String id, CourseRecord record) {
        try {
            record.course(id);
            return true;
        } catch (IllegalArgumentException | DateTimeException _) {
            return false;
        }
    }

    /// Returns all courses, in the same order on every node.
    public List<Course> all() {
        return courses;
    }

    /// @throws IllegalArgumentException if there are too many courses
    public void put(Course course) throws InterruptedException {
        try {
            records.update(course.id(), known -> {
                require(
                        known.isPresent() || courses.size() < MAX_COURSES,
                        "the limit of " + MAX_COURSES + " courses has been reached; delete a course that has ended");
                return known.orElse(CourseRecord.EMPTY).set(course, records.now(), records.writer());
            });
        } catch (IOException unsaved) {
            throw WriteFault.toUserError("could not save the changes to the course", unsaved);
        }
        records.awaitReplication();
    }

    /// Deletes a course. The deletion succeeds even if the disk is full.
    public void delete(Course course) throws WriteRefused, InterruptedException {
        records.enforce(course.id(), known -> known.orElse(CourseRecord.EMPTY).delete(records.writer()));
        records.awaitReplication();
    }
}
