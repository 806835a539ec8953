package org.carrel.course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.api.CourseRequest;
import org.carrel.api.Json;
import org.carrel.domain.Require;
import org.carrel.domain.course.Course;
import org.carrel.file.AtomicFile;
import org.carrel.file.WriteFault;
import org.carrel.port.SharedCourses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The courses that people have planned, whole on every node and on its disk. At most `MOST` are made; the last
/// `DELETED_MOST` deletions are remembered, so that no node that was off brings those back.
public final class CourseBook implements SharedCourses {
    static final int MOST = 500;
    private static final int DELETED_MOST = 2000;
    private static final Logger log = LoggerFactory.getLogger(CourseBook.class);
    /// the same on all nodes, also for two of one millisecond
    private static final Comparator<Revision> AGE =
            Comparator.comparingLong(Revision::at).thenComparing(Revision::toString);

    private final Path file;
    private final InstantSource time;
    /// held by who writes the file; nobody who reads waits for a disk
    private final Object writing = new Object();

    private volatile Edition edition = edition(List.of());
    private volatile List<Course> courses = List.of();

    private CourseBook(Path file, InstantSource time) {
        this.file = file;
        this.time = time;
    }

    /// A file that can't be read keeps no program from starting: other nodes know what it said.
    public static CourseBook open(Path file, InstantSource time) {
        CourseBook book = new CourseBook(file, time);
        if (Files.notExists(file)) return book;
        try {
            List<Revision> kept = List.of(Json.readAnswer(Files.readAllBytes(file), Revision[].class));
            book.hold(kept, courses(kept));
        } catch (IOException | IllegalArgumentException broken) {
            log.warn("could not read the courses file, ignoring it file={}", file, broken);
        }
        return book;
    }

    public List<Course> all() {
        return courses;
    }

    /// @throws IllegalArgumentException when there are too many
    public void put(Course course) {
        synchronized (writing) {
            Require.require(
                    courses.stream().filter(it -> !it.id().equals(course.id())).count() < MOST,
                    "the limit of " + MOST + " courses has been reached; delete a course that has ended");
            keep(new Revision(course.id(), nextTime(), CourseRequest.of(course)));
        }
    }

    public void delete(Course course) {
        synchronized (writing) {
            keep(new Revision(course.id(), nextTime(), null));
        }
    }

    private void keep(Revision revision) {
        try {
            learn(List.of(revision));
        } catch (IOException disk) {
            throw WriteFault.unwritten("could not save the changes to the course", disk);
        }
    }

    private long nextTime() {
        return edition.revisions().stream().mapToLong(it -> it.at() + 1).reduce(time.millis(), Math::max);
    }

    @Override
    public void learn(List<Revision> told) throws IOException {
        synchronized (writing) {
            List<Revision> merged = latest(Stream.concat(edition.revisions().stream(), told.stream()));
            if (merged.equals(edition.revisions())) return;
            List<Course> planned = courses(merged);
            Files.createDirectories(file.resolveSibling(""));
            AtomicFile.replace(file, Json.bytes(merged));
            hold(merged, planned);
        }
    }

    private static List<Revision> latest(Stream<Revision> revisions) {
        Set<String> seen = new HashSet<>();
        List<Revision> latest =
                revisions.sorted(AGE.reversed()).filter(it -> seen.add(it.id())).toList();
        return Stream.concat(
                        latest.stream().filter(it -> it.plan() != null),
                        latest.stream().filter(it -> it.plan() == null).limit(DELETED_MOST))
                .toList();
    }

    private static List<Course> courses(List<Revision> revisions) {
        return revisions.stream()
                .flatMap(it -> Stream.ofNullable(it.plan()).map(plan -> plan.course(it.id())))
                .toList();
    }

    private synchronized void hold(List<Revision> revisions, List<Course> planned) {
        edition = edition(revisions);
        courses = planned;
        notifyAll();
    }

    private static Edition edition(List<Revision> revisions) {
        return new Edition(UUID.randomUUID().toString(), revisions);
    }

    @Override
    public synchronized Edition after(String version, Duration patience) throws InterruptedException {
        long until = System.nanoTime() + patience.toNanos();
        while (edition.version().equals(version)) {
            long left = until - System.nanoTime();
            if (left <= 0) return new Edition(version, List.of());
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return edition;
    }
}
