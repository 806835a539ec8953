package org.carrel.feature.courses.assignments;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.ZipWriter;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.api.StorageEraser;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Lets administrators find, download and delete the files of courses, including deleted courses.
record CourseFileResources(CourseStorage storage, StorageEraser eraser, Audit audit) {
    static final String LIST = ApiProtocol.ROOT + "/course-files";
    private static final String NOT_FOUND = "no course with this ID has files";
    private static final String UNAVAILABLE = "the course's storage is not available";

    List<Route> routes() {
        return List.of(
                Route.get(LIST, "listCourseFiles", "List the courses that have handouts or archives")
                        .requires(AccessRule.ADMIN)
                        .answersList(CourseFilesInfo.class, "the courses, including deleted ones, by title")
                        .handledBy(_ -> list()),
                Route.get(LIST + "/{id}/content", "downloadCourseFiles", "Download a course's handouts and archives")
                        .requires(AccessRule.ADMIN)
                        .answers(200, new Route.Shape.Zip(), "a folder for each assignment")
                        .fails(404, NOT_FOUND)
                        .fails(409, UNAVAILABLE)
                        .handledBy(this::download),
                Route.delete(
                                LIST + "/{id}",
                                "deleteCourseFiles",
                                "Delete the files of a deleted course, or of a course's deleted assignments")
                        .requires(AccessRule.ADMIN)
                        .answersNoContent("the files were deleted")
                        .fails(404, NOT_FOUND)
                        .fails(409, UNAVAILABLE + ", or neither the course nor an assignment was deleted")
                        .handledBy(this::delete));
    }

    private Answer list() {
        List<CourseFilesInfo> courses = new ArrayList<>();
        storage.store().courses().forEach((id, course) -> {
            HomeVersion version = storage.versionOf(id);
            Optional<String> title = storage.rosters().titleOf(id);
            // A failover can bring deleted files back.
            if (course.emptied() == null || version.replaces(course.emptied()))
                courses.add(new CourseFilesInfo(
                        id,
                        title.orElse(course.title()),
                        title.isEmpty(),
                        HomeInspector.ownerOf(id).value(),
                        storage.homes()
                                .nodeOf(storage.homes().storageOf(id))
                                .map(NodeName::value)
                                .orElse("")));
        });
        courses.sort(Comparator.comparing(CourseFilesInfo::title).thenComparing(CourseFilesInfo::id));
        return ApiCall.items(courses);
    }

    private Answer download(ApiCall call) throws InterruptedException {
        requireCourse(call);
        String course = call.pathParameter("id");
        try {
            // The administrator may delete the files next, so a replica, which can lack an archive, is not good enough.
            FileTree tree =
                    storage.homes().files().readTree(storage.homes().storageOf(course), HomePath.ROOT, FileSource.HOME);
            recordAudit(call, "download-files");
            return new Answer.Download(
                    "course-" + course + ".zip", OptionalLong.empty(), out -> zip(course, tree, out), tree);
        } catch (IOException failed) {
            throw call.refuse(409, "could not read the course's files: " + failed.getMessage());
        }
    }

    private void zip(String course, FileTree tree, OutputStream out) throws IOException {
        Set<String> missing = storage.store().ofCourse(course).stream()
                .flatMap(CourseFile::archives)
                .filter(it -> !storage.store().stateOf(it).erased())
                .map(it -> it.path().value())
                .collect(Collectors.toCollection(TreeSet::new));
        try (ZipWriter zip = new ZipWriter(out)) {
            for (var next = tree.next(); next.isPresent(); next = tree.next()) {
                FileEntry entry = next.get().entry();
                if (entry.path().name().equals(AssignmentHashes.FILE_NAME)) continue;
                if (entry.type() == FileEntry.Type.FILE) {
                    zip.addFile(
                            entry.path().value(), entry.modified(), next.get().content());
                    missing.remove(entry.path().value());
                } else if (entry.type() != FileEntry.Type.FOLDER)
                    missing.add(entry.path().value());
            }
            if (!missing.isEmpty())
                zip.addFile(
                        "missing.txt",
                        Instant.now(),
                        new ByteArrayInputStream((String.join("\n", missing) + "\n").getBytes(StandardCharsets.UTF_8)));
            zip.finish();
        }
    }

    private Answer delete(ApiCall call) throws InterruptedException {
        StoredCourse stored = requireCourse(call);
        String course = call.pathParameter("id");
        boolean isDeleted = storage.rosters().titleOf(course).isEmpty();
        List<Assignment> ended = storage.store().ofCourse(course).stream()
                .filter(it -> isDeleted || it.deleted())
                .toList();
        if (!isDeleted && ended.isEmpty())
            throw call.refuse(409, "all files of this course are in use; delete the course or an assignment first");
        try {
            HomeVersion version = storage.versionOf(course);
            AccountId own = storage.homes().storageOf(course);
            List<HomePath> paths = isDeleted ? allEntries(own) : foldersOf(own, ended);
            for (CourseFile archive :
                    ended.stream().flatMap(CourseFile::archives).toList())
                storage.store().changeFile(archive, (it, _) -> it.erase());
            recordAudit(call, "delete-files");
            for (HomePath path : paths) storage.homes().files().delete(own, path);
            if (isDeleted) {
                eraser.eraseFormerCopies(own);
                storage.store().recordCourse(course, new StoredCourse(stored.title(), version));
            }
            return Answer.empty(204);
        } catch (IOException failed) {
            throw call.refuse(409, "could not delete the course's files: " + failed.getMessage());
        }
    }

    private List<HomePath> allEntries(AccountId own) throws IOException, InterruptedException {
        return storage
                .homes()
                .files()
                .list(own, HomePath.ROOT, FileSource.HOME, "", AccountFiles.MAX_PAGE_ENTRIES)
                .entries()
                .stream()
                .map(FileEntry::path)
                .toList();
    }

    private List<HomePath> foldersOf(AccountId own, List<Assignment> assignments)
            throws IOException, InterruptedException {
        List<HomePath> folders = new ArrayList<>();
        for (Assignment assignment : assignments) {
            HomePath folder = new HomePath(assignment.definition().staffFolder());
            if (storage.homes().exists(own, folder, FileSource.HOME)) folders.add(folder);
            folders.addAll(storage.homes().returnedCopies(own, folder, FileSource.HOME));
        }
        return folders;
    }

    private StoredCourse requireCourse(ApiCall call) {
        return Optional.ofNullable(storage.store().courses().get(call.pathParameter("id")))
                .orElseThrow(() -> call.refuse(404, NOT_FOUND));
    }

    private void recordAudit(ApiCall call, String action) {
        audit.note(call.auditEntry(Audit.EventType.COURSE)
                .with("course", call.pathParameter("id"))
                .with("course-title", requireCourse(call).title())
                .with("change", action)
                .withRequest(call.head()));
    }
}
