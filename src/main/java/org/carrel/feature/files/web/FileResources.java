package org.carrel.feature.files.web;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.Excerpts;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.service.FileManager;
import org.carrel.feature.files.service.FileManager.Place;
import org.carrel.feature.files.web.FileJson.CreatedFiles;
import org.carrel.feature.files.web.FileJson.DeletedFiles;
import org.carrel.feature.files.web.FileJson.FileInfo;
import org.carrel.feature.files.web.FileJson.FileUsage;
import org.carrel.feature.files.web.FileJson.FileVersions;
import org.carrel.feature.files.web.FileJson.FolderPage;
import org.carrel.feature.files.web.FileJson.MemberFolder;
import org.carrel.feature.homes.api.SnapshotStatus;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ApiRefusal;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// The REST routes for the caller's own files. No route takes a user name, so administrators also reach only their own
/// home and group folders. Paths are query parameters, because proxies normalize the path of a URL.
/// @param mayAdd whether a user may add files
public record FileResources(
        FileManager manager,
        GroupFolders folders,
        WriteLimits limits,
        SnapshotStatus snapshots,
        Predicate<Principal> mayAdd,
        Audit audit) {
    public static final String FILES = "/api/v1/files";
    private static final long MAX_UPLOAD_BYTES = 100L << 30;
    private static final int MAX_AUDITED_PATH_CHARS = 200;
    private static final int DEFAULT_PAGE_ENTRIES = 1000;
    private static final String KEPT_HEADER = "X-Carrel-Kept";
    private static final String INCOMPLETE_HEADER = "X-Carrel-Incomplete";
    private static final String VERSION = "an earlier version, from the list of versions";
    private static final String NO_SPACE = "there is not enough space";
    private static final String OVERWRITE = "whether to replace an existing file";

    private interface Operation {
        Answer apply(FileCall call) throws IOException, InterruptedException;
    }

    public List<Route> routes() {
        return List.of(
                anywhere(
                        this::list,
                        Route.get(FILES, "listFiles", "List a folder")
                                .parameter("version", Type.TEXT, VERSION)
                                .parameter("after", Type.TEXT, "the field `next` of the previous page")
                                .parameter("limit", Type.INTEGER, "the page size: 1,000 by default, at most 10,000")
                                .answers(200, FolderPage.class, "a page of entries, folders first")),
                anywhere(
                        this::download,
                        Route.get(FILES + "/content", "downloadFile", "Download a file or folder")
                                .parameter("version", Type.TEXT, VERSION)
                                .parameter("names", Type.TEXT, "only these entries of the folder, separated by `/`")
                                .answers(200, new Shape.Binary(), "the file, or the folder as a ZIP archive")),
                route(
                        FileResources::groupFolders,
                        Route.get(FILES + "/group-folders", "listMyGroupFolders", "List your group folders")
                                .answersList(MemberFolder.class, "the folders of your groups")),
                withPath(
                        this::usage,
                        Route.get(FILES + "/usage", "getFileUsage", "Measure your home or a folder")
                                .answers(200, FileUsage.class, "the disk space used, and your quota")),
                withPath(
                        this::largest,
                        Route.get(FILES + "/largest", "listLargestFiles", "List the largest entries of a folder")
                                .answersList(FileInfo.class, "the entries with their total disk space, largest first")),
                withPath(
                        this::versions,
                        Route.get(FILES + "/versions", "listFileVersions", "List earlier versions of a file or folder")
                                .answers(200, FileVersions.class, "the versions, newest first")),
                withPath(
                        this::deleted,
                        Route.get(FILES + "/deleted", "listDeletedFiles", "List the deleted files below a folder")
                                .answers(200, DeletedFiles.class, "the entries that exist only in earlier versions")),
                anywhere(
                        this::upload,
                        change(Route.post(FILES + "/content", "uploadFile", "Upload a file and create its folders"))
                                .fileBody("application/octet-stream")
                                .parameter("overwrite", Type.BOOLEAN, OVERWRITE)),
                anywhere(this::createFolder, change(Route.post(FILES + "/folders", "createFolder", "Create a folder"))),
                anywhere(
                        this::rename,
                        change(Route.post(FILES + "/rename", "renameFile", "Rename or move a file or folder"))
                                .inBatches(1)
                                .parameter("to", Type.TEXT, "the new path")),
                anywhere(
                        this::copy,
                        creation(Route.post(FILES + "/copy", "copyFile", "Copy a file or folder"))
                                .inBatches(1)),
                anywhere(this::unpack, creation(Route.post(FILES + "/unpack", "unpackFile", "Unpack a ZIP archive"))),
                anywhere(
                        this::share,
                        change(Route.post(FILES + "/share", "shareFile", "Share your file in a group folder"))),
                withPath(
                        this::restore,
                        change(Route.post(
                                        FILES + "/restore",
                                        "restoreFile",
                                        "Restore a file, or a folder's missing files"))
                                .inBatches(1)
                                .answers(200, CreatedFiles.class, "some entries could not be restored")
                                .parameter("version", Type.TEXT, VERSION)
                                .parameter("overwrite", Type.BOOLEAN, OVERWRITE + ", which is kept under a new name")),
                anywhere(
                        this::delete,
                        change(Route.delete(FILES, "deleteFile", "Delete a file or a whole folder"))
                                .inBatches(1)));
    }

    private static Route.Builder change(Route.Builder route) {
        return route.answersNoContent("the change was made").fails(413, NO_SPACE);
    }

    private static Route.Builder creation(Route.Builder route) {
        return route.parameter("to", Type.TEXT, "the folder that receives the result; empty for the top folder")
                .parameter("to-folder", Type.TEXT, "the group folder that contains `to`; empty for your home")
                .answers(200, CreatedFiles.class, "the new file or folder, which never replaces another")
                .fails(413, NO_SPACE);
    }

    private Route anywhere(Operation operation, Route.Builder route) {
        return withPath(operation, route.parameter("folder", Type.TEXT, "a group folder to use instead of your home"));
    }

    private Route withPath(Operation operation, Route.Builder route) {
        return route(
                operation,
                route.parameter("path", Type.TEXT, "a path relative to your home; empty for the home itself")
                        .fails(404, "the file, folder or version does not exist")
                        .fails(409, "the name is taken, or the operation is not possible for this file")
                        .fails(503, "your home is not available right now"));
    }

    /// The rule requires the scope `use`, with which a token could also reach the files through a session.
    private Route route(Operation operation, Route.Builder route) {
        return route.requires(AccessRule.PAGE).handledBy(call -> {
            if (!AccessPolicy.mayUseOwnFiles(call.request().requester()))
                throw call.refuse(403, "only users have files; send a user's token");
            AccountId account = call.users().accounts().idOf(call.caller().person());
            try {
                return operation.apply(new FileCall(call, account, folders, mayAdd));
            } catch (FileFailure failure) {
                throw refusal(call, failure);
            }
        });
    }

    private static ApiRefusal refusal(ApiCall call, FileFailure failure) {
        int status = switch (failure.reason()) {
            case DENIED -> 403;
            case NOT_FOUND -> 404;
            case EXISTS, WRONG_TYPE, IN_USE, UNSUPPORTED -> 409;
            case OVER_QUOTA, DISK_FULL -> 413;
            case UNAVAILABLE -> 503;
        };
        return call.refuse(status, FileJson.code(failure.reason()), failure.message());
    }

    private Answer list(FileCall call) throws IOException, InterruptedException {
        Place place = call.place();
        String after = call.api().parameter("after").orElse("");
        int limit = call.api().number("limit", DEFAULT_PAGE_ENTRIES, 1, AccountFiles.MAX_PAGE_ENTRIES);
        AccountFiles.Page page;
        try {
            page = manager.filesAt(place).list(call.account(), place.path(), call.source(), after, limit);
        } catch (IllegalArgumentException invalid) {
            throw call.api().refuse(400, "after: must be the field `next` of the previous page");
        }
        return ApiCall.json(
                200,
                new FolderPage(
                        page.entries().stream().map(FileInfo::of).toList(),
                        page.next().orElse(null),
                        versionsPaused(call)));
    }

    private boolean versionsPaused(FileCall call) {
        return call.place().folder().isEmpty()
                && snapshots.isPaused(call.api().caller().user());
    }

    private Answer download(FileCall call) throws IOException, InterruptedException {
        Place place = call.place();
        AccountFiles files = manager.filesAt(place);
        Optional<List<HomePath>> selection = call.selection(place.path());
        return selection.isPresent()
                ? FileDownloads.openSelection(files, call.account(), place.path(), selection.get(), call.source())
                : FileDownloads.open(files, place, call.source());
    }

    private static Answer groupFolders(FileCall call) {
        return ApiCall.items(call.groupFolders(call.api().caller()).stream()
                .map(it -> new MemberFolder(it.name(), it.writable()))
                .toList());
    }

    private Answer usage(FileCall call) throws IOException, InterruptedException {
        OptionalLong limit = limits.limitBytes(call.account());
        return ApiCall.json(200, new FileUsage(measure(call).bytes(), limit.isPresent() ? limit.getAsLong() : null));
    }

    private Answer largest(FileCall call) throws IOException, InterruptedException {
        return ApiCall.items(measure(call).largest().stream().map(FileInfo::of).toList());
    }

    private AccountFiles.Usage measure(FileCall call) throws IOException, InterruptedException {
        Place place = call.place();
        return manager.filesAt(place).measure(call.account(), place.path());
    }

    private Answer versions(FileCall call) throws IOException, InterruptedException {
        Place place = call.place();
        return ApiCall.json(
                200,
                FileVersions.of(manager.filesAt(place).versions(call.account(), place.path()), versionsPaused(call)));
    }

    private Answer deleted(FileCall call) throws IOException, InterruptedException {
        Place place = call.place();
        return ApiCall.json(200, DeletedFiles.of(manager.deleted(call.account(), place.path()), versionsPaused(call)));
    }

    private Answer upload(FileCall call) throws IOException, InterruptedException {
        Place place = call.forAdding(call.entry());
        AccountFiles.Content body =
                out -> call.api().request().body(MAX_UPLOAD_BYTES).transferTo(out);
        manager.filesAt(place).write(call.account(), place.path(), call.api().flag("overwrite"), body);
        audit.note(entry(call, "upload", place));
        return Answer.empty(204);
    }

    private Answer createFolder(FileCall call) throws IOException, InterruptedException {
        Place place = call.forAdding(call.entry());
        manager.filesAt(place).createFolder(call.account(), place.path());
        audit.note(entry(call, "create-folder", place));
        return Answer.empty(204);
    }

    private Answer rename(FileCall call) throws IOException, InterruptedException {
        Place place = call.forChanging(call.entry());
        HomePath to = call.api()
                .value("to", HomePath::new)
                .orElseThrow(() -> call.api().refuse(400, "to: is required"));
        manager.filesAt(place).rename(call.account(), place.path(), to);
        audit.note(entry(call, "rename", place).with("target", excerpt(to)));
        return Answer.empty(204);
    }

    private Answer share(FileCall call) throws IOException, InterruptedException {
        Place place = call.forChanging(call.entry());
        manager.share(place);
        audit.note(entry(call, "share", place));
        return Answer.empty(204);
    }

    private Answer copy(FileCall call) throws IOException, InterruptedException {
        Place source = call.entry();
        Place destination = call.destination();
        return created(entry(call, "copy", source), destination, manager.copy(source, destination));
    }

    private Answer unpack(FileCall call) throws IOException, InterruptedException {
        Place archive = call.entry();
        Place destination = call.destination();
        return created(
                entry(call, "unpack", archive), destination, manager.unpack(archive, destination, call.language()));
    }

    private Answer created(Audit.Entry entry, Place destination, FileManager.Created created) {
        audit.note(withFolder(entry, "target-folder", destination).with("target", excerpt(created.path())));
        return ApiCall.json(200, CreatedFiles.of(created));
    }

    private Answer restore(FileCall call) throws IOException, InterruptedException {
        Place place = call.forAdding(call.entry());
        if (!(call.source() instanceof FileSource.Snapshot version))
            throw call.api().refuse(400, "version: is required");
        if (!call.api().flag("overwrite") && isFile(place)) throw new FileFailure(FileFailure.Reason.EXISTS);
        FileManager.Restored restored = manager.restore(call.account(), place.path(), version);
        audit.note(entry(call, "restore", place));
        Answer.Whole response = responseTo(restored);
        return restored.isVersionIncomplete() ? response.with(INCOMPLETE_HEADER, "true") : response;
    }

    private static Answer.Whole responseTo(FileManager.Restored restored) {
        if (restored.created().skippedCount() > 0) return ApiCall.json(200, CreatedFiles.of(restored.created()));
        Optional<HomePath> kept = restored.kept();
        if (kept.isEmpty()) return Answer.empty(204);
        // The released status has no body.
        String name = URLEncoder.encode(kept.get().name(), StandardCharsets.UTF_8);
        return Answer.empty(204).with(KEPT_HEADER, name.replace("+", "%20"));
    }

    private boolean isFile(Place place) throws IOException, InterruptedException {
        try {
            FileEntry entry = manager.filesAt(place).describe(place.account(), place.path(), FileSource.HOME);
            return entry.type() != FileEntry.Type.FOLDER;
        } catch (FileFailure failure) {
            if (failure.reason() == FileFailure.Reason.NOT_FOUND) return false;
            throw failure;
        }
    }

    private Answer delete(FileCall call) throws IOException, InterruptedException {
        Place place = call.forChanging(call.entry());
        manager.filesAt(place).delete(call.account(), place.path());
        audit.note(entry(call, "delete", place));
        return Answer.empty(204);
    }

    private static Audit.Entry entry(FileCall call, String action, Place place) {
        return withFolder(call.api().auditEntry(Audit.EventType.FILE_CHANGED), "folder", place)
                .with("action", action)
                .with("path", excerpt(place.path()))
                .withRequest(call.api().head());
    }

    private static Audit.Entry withFolder(Audit.Entry entry, String field, Place place) {
        return place.folder().map(it -> entry.with(field, it.name())).orElse(entry);
    }

    private static String excerpt(HomePath path) {
        return Excerpts.printable(path.value(), MAX_AUDITED_PATH_CHARS);
    }
}
