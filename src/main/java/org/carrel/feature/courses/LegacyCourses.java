package org.carrel.feature.courses;

import static org.carrel.peer.legacy.LegacyRights.confirmed;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.ChangeCounts;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.peer.legacy.CursorText;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.legacy.LegacyState;
import org.carrel.peer.rpc.NodeCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// COMPAT(c597d6f5): Imports courses from earlier Carrel versions, and exchanges courses with nodes that still run
/// those versions.
///
/// Earlier versions store all courses in one file and replicate them by long polling. Each course has a timestamp, and
/// the copy with the highest timestamp wins. This node sends a course's change count in place of the timestamp. When it
/// receives a higher timestamp, it raises the count to that value.
public final class LegacyCourses implements LegacyState, LegacyCall<LegacyCourses.Request, LegacyCourses.Response> {
    public static final String PATH = "/v1/courses";
    /// Fetches the courses from a gateway. Agents also make this call, because they start warm sessions for the
    /// courses.
    public static final NodeCall<Request, Response> CALL =
            NodeCall.legacy(PATH, NodeCall.ANY, NodeCall.GATEWAYS, Request.class, Response.class);

    private static final Path FILE = Path.of("portal", "courses");
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final int MAX_COURSES_PER_RESPONSE = 500;
    private static final Logger log = LoggerFactory.getLogger(LegacyCourses.class);

    private final ReplicatedStore store;
    private final ReplicatedMap<CourseRecord> courses;

    /// @param version the version from the previous response
    public record Request(String version) {}

    public record Response(String nodeId, Edition edition) {}

    /// @param revisions the changed courses; the list may be partial, because the receiver merges it
    public record Edition(String version, List<Revision> revisions) {}

    /// @param plan absent if the course was deleted
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Revision(String id, long at, @Nullable CourseRequest plan) {}

    public LegacyCourses(ReplicatedStore store, ReplicatedMap<CourseRecord> courses) {
        this.store = store;
        this.courses = courses;
    }

    @Override
    public List<Path> files() {
        return List.of(FILE);
    }

    /// Imports the courses. As in earlier versions, a damaged file does not prevent startup.
    @Override
    public void importFiles(Path stateDirectory) {
        Path file = stateDirectory.resolve(FILE);
        if (Files.notExists(file)) return;
        try {
            receive(List.of(Json.readResponse(Files.readAllBytes(file), Revision[].class)));
        } catch (IOException | IllegalArgumentException damaged) {
            log.warn("ignored the courses file because it could not be read file={}", file, damaged);
        }
    }

    public void receive(List<Revision> revisions) {
        Map<String, CourseRecord> imported = new HashMap<>();
        for (Revision each : revisions)
            imported.put(each.id(), imported(courses.get(each.id()).orElse(CourseRecord.EMPTY), each));
        courses.merge(imported);
    }

    private static CourseRecord imported(CourseRecord known, Revision revision) {
        ChangeCounts counts = known.changes();
        CourseRequest plan = revision.plan();
        if (plan == null) return known.with(true, counts.atLeast(CourseRecord.PLAN, revision.at()));
        // Use a higher stamp, so that the sender also deletes the course.
        if (known.deleted()) return known.with(true, counts.atLeast(CourseRecord.PLAN, revision.at() + 1));
        long at = revision.at();
        long count = counts.of(CourseRecord.PLAN);
        if (at < count) return known;
        Course course = plan.withEditors(known.editors().value()).course(revision.id());
        boolean isEcho = at == count
                && !known.equals(CourseRecord.EMPTY)
                && known.course(revision.id()).equals(Optional.of(course));
        if (isEcho) return known;
        return new CourseRecord(
                confirmed(known.title(), at, course.title()),
                confirmed(known.groups(), at, course.groups()),
                confirmed(known.apps(), at, course.apps()),
                known.allowedApps(),
                confirmed(known.people(), at, course.people()),
                confirmed(known.times(), at, CourseRecord.Times.of(course.schedule())),
                confirmed(known.warm(), at, course.warm()),
                confirmed(known.reserve(), at, course.reserve()),
                known.editors(),
                false,
                counts.atLeast(CourseRecord.PLAN, at));
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(this);
    }

    @Override
    public String path() {
        return PATH;
    }

    @Override
    public Response handle(Caller caller, Request request) throws InterruptedException {
        Batch<ReplicatedStore.Key> batch = store.changedKeys(
                List.of(courses), CursorText.parse(request.version()), MAX_COURSES_PER_RESPONSE, MAX_WAIT);
        List<Revision> revisions = batch.changes().stream()
                .flatMap(each -> courses.get(each.key()).map(record -> exported(each.key(), record)).stream())
                .toList();
        return new Response(caller.me().value(), new Edition(CursorText.of(batch.next()), revisions));
    }

    private static Revision exported(String id, CourseRecord record) {
        return new Revision(
                id,
                record.changes().of(CourseRecord.PLAN),
                record.course(id).map(CourseRequest::of).orElse(null));
    }

    @Override
    public Optional<Poll<Request, Response>> poll() {
        return Optional.of(new Poll<>() {
            private String version = "";

            @Override
            public Request nextRequest() {
                return new Request(version);
            }

            @Override
            public boolean receive(Response answer) {
                LegacyCourses.this.receive(answer.edition().revisions());
                version = answer.edition().version();
                return false;
            }
        });
    }
}
