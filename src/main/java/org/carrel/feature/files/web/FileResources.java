package org.carrel.feature.files.web;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.Excerpts;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.web.FileJson.FileInfo;
import org.carrel.feature.files.web.FileJson.FileUsage;
import org.carrel.feature.files.web.FileJson.FileVersions;
import org.carrel.feature.files.web.FileJson.FolderPage;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ApiRefusal;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// The REST routes for the caller's own files. No route takes a user name, so administrators also reach only their own
/// home. Paths are query parameters, because proxies normalize the path of a URL.
/// @param mayAdd whether a user may add files
public record FileResources(AccountFiles files, WriteLimits limits, Predicate<Principal> mayAdd, Audit audit) {
    public static final String FILES = "/api/v1/files";
    private static final long MAX_UPLOAD_BYTES = 100L << 30;
    private static final int MAX_AUDITED_PATH_CHARS = 200;
    private static final String VERSION = "an earlier version, from the list of versions";
    private static final String OVERWRITE = "whether to replace an existing file";

    /// Handles a call for a path in the caller's home.
    private interface Operation {
        Answer apply(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException;
    }

    public List<Route> routes() {
        return List.of(
                route(
                        this::list,
                        Route.get(FILES, "listFiles", "List a folder in your home")
                                .parameter("version", Type.TEXT, VERSION)
                                .parameter("after", Type.TEXT, "the field `next` of the previous page")
                                .answers(200, FolderPage.class, "up to 1,000 entries, folders first")),
                route(
                        this::download,
                        Route.get(FILES + "/content", "downloadFile", "Download a file or folder")
                                .parameter("version", Type.TEXT, VERSION)
                                .answers(200, new Shape.Binary(), "the file, or the folder as a ZIP archive")),
                route(
                        this::usage,
                        Route.get(FILES + "/usage", "getFileUsage", "Measure your home or a folder")
                                .answers(200, FileUsage.class, "the disk space used, and your quota")),
                route(
                        this::largest,
                        Route.get(FILES + "/largest", "listLargestFiles", "List the largest entries of a folder")
                                .answersList(FileInfo.class, "the entries with their total disk space, largest first")),
                route(
                        this::versions,
                        Route.get(FILES + "/versions", "listFileVersions", "List earlier versions of a file or folder")
                                .answers(200, FileVersions.class, "the versions, newest first")),
                change(
                        "upload",
                        this::upload,
                        Route.post(FILES + "/content", "uploadFile", "Upload a file and create its folders")
                                .fileBody("application/octet-stream")
                                .parameter("overwrite", Type.BOOLEAN, OVERWRITE)),
                change(
                        "create-folder",
                        this::createFolder,
                        Route.post(FILES + "/folders", "createFolder", "Create a folder")),
                change(
                        "rename",
                        this::rename,
                        Route.post(FILES + "/rename", "renameFile", "Rename or move a file or folder")
                                .parameter("to", Type.TEXT, "the new path")),
                change(
                        "restore",
                        this::restore,
                        Route.post(FILES + "/restore", "restoreFile", "Restore a file, or a folder's missing files")
                                .parameter("version", Type.TEXT, VERSION)
                                .parameter("overwrite", Type.BOOLEAN, OVERWRITE)),
                change("delete", this::delete, Route.delete(FILES, "deleteFile", "Delete a file or a whole folder")));
    }

    /// The rule requires the scope `use`, with which a token could also reach the files through a session.
    private static Route route(Operation operation, Route.Builder route) {
        return route.requires(AccessRule.PAGE)
                .parameter("path", Type.TEXT, "a path relative to your home; empty for the home itself")
                .fails(404, "the file, folder or version does not exist")
                .fails(409, "the name is taken, or the operation is not possible for this file")
                .fails(503, "your home is not available right now")
                .handledBy(call -> {
                    if (!AccessPolicy.mayUseOwnFiles(call.request().requester()))
                        throw call.refuse(403, "only users have files; send a user's token");
                    AccountId account =
                            call.users().accounts().idOf(call.caller().person());
                    try {
                        return operation.apply(
                                call, account, call.value("path", HomePath::new).orElse(HomePath.ROOT));
                    } catch (FileFailure failure) {
                        throw refusal(call, failure);
                    }
                });
    }

    private Route change(String action, Operation operation, Route.Builder route) {
        Operation audited = (call, account, path) -> {
            if (path.isRoot()) throw call.refuse(400, "path: is required");
            Answer answer = operation.apply(call, account, path);
            audit.note(call.auditEntry(Audit.EventType.FILE_CHANGED)
                    .with("action", action)
                    .with("path", Excerpts.printable(path.value(), MAX_AUDITED_PATH_CHARS))
                    .withRequest(call.head()));
            return answer;
        };
        return route(audited, route.answersNoContent("the change was made").fails(413, "there is not enough space"));
    }

    private static ApiRefusal refusal(ApiCall call, FileFailure failure) {
        int status = switch (failure.reason()) {
            case DENIED -> 403;
            case NOT_FOUND -> 404;
            case EXISTS, WRONG_TYPE, IN_USE, UNSUPPORTED -> 409;
            case OVER_QUOTA, DISK_FULL -> 413;
            case UNAVAILABLE -> 503;
        };
        String code = failure.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return call.refuse(status, code, failure.message());
    }

    private Answer list(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        String after = call.parameter("after").orElse("");
        AccountFiles.Page page;
        try {
            page = files.list(account, path, source(call), after, AccountFiles.MAX_PAGE_ENTRIES);
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, "after: must be the field `next` of the previous page");
        }
        return ApiCall.json(
                200,
                new FolderPage(
                        page.entries().stream().map(FileInfo::of).toList(),
                        page.next().orElse(null)));
    }

    private Answer download(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        return FileDownloads.open(files, account, path, source(call));
    }

    private Answer usage(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        OptionalLong limit = limits.limitBytes(account);
        return ApiCall.json(
                200, new FileUsage(files.measure(account, path).bytes(), limit.isPresent() ? limit.getAsLong() : null));
    }

    private Answer largest(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        return ApiCall.items(files.measure(account, path).largest().stream()
                .map(FileInfo::of)
                .toList());
    }

    private Answer versions(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        return ApiCall.json(200, FileVersions.of(files.versions(account, path)));
    }

    private Answer upload(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        requireMayAdd(call);
        call.recheckWith(mayAdd);
        files.write(
                account,
                path,
                call.flag("overwrite"),
                out -> call.request().body(MAX_UPLOAD_BYTES).transferTo(out));
        return Answer.empty(204);
    }

    private Answer createFolder(ApiCall call, AccountId account, HomePath path)
            throws IOException, InterruptedException {
        requireMayAdd(call);
        files.createFolder(account, path);
        return Answer.empty(204);
    }

    private Answer rename(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        files.rename(
                account, path, call.value("to", HomePath::new).orElseThrow(() -> call.refuse(400, "to: is required")));
        return Answer.empty(204);
    }

    private Answer restore(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        requireMayAdd(call);
        if (!(source(call) instanceof FileSource.Snapshot version)) throw call.refuse(400, "version: is required");
        if (!call.flag("overwrite") && isFile(account, path)) throw new FileFailure(FileFailure.Reason.EXISTS);
        files.restore(account, path, version);
        return Answer.empty(204);
    }

    private boolean isFile(AccountId account, HomePath path) throws IOException, InterruptedException {
        try {
            return files.describe(account, path, FileSource.HOME).type() != FileEntry.Type.FOLDER;
        } catch (FileFailure failure) {
            if (failure.reason() == FileFailure.Reason.NOT_FOUND) return false;
            throw failure;
        }
    }

    private Answer delete(ApiCall call, AccountId account, HomePath path) throws IOException, InterruptedException {
        files.delete(account, path);
        return Answer.empty(204);
    }

    private void requireMayAdd(ApiCall call) {
        if (!mayAdd.test(call.caller()))
            throw call.refuse(
                    403,
                    "no-file-apps",
                    Message.of("files.no-file-apps", "you cannot add files, because none of your apps keeps files"));
    }

    private static FileSource source(ApiCall call) {
        return call.<FileSource>value("version", FileSource.Snapshot::parse).orElse(FileSource.HOME);
    }
}
