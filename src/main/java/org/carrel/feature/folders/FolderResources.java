package org.carrel.feature.folders;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.archive.ArchiveRefusal;
import org.carrel.base.archive.TarArchive;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BodyTooLargeException;
import org.carrel.cluster.content.ArchiveLimit;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.launch.GroupFolder;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// The REST routes of group folders.
public record FolderResources(
        Supplier<List<FolderSettings>> settings,
        ReplicatedMap<FolderContent> contents,
        SharedContent archives,
        ArchiveLimit defaultLimit,
        Deleter deleter,
        Audit audit,
        InstantSource time) {
    static final String PATH = ApiProtocol.ROOT + "/folders";
    static final String MEDIA_TYPE = "application/gzip";
    private static final String NOT_FOUND = "the folder is not in the settings, or you are not one of its uploaders";
    private static final String NEVER_CREATED = "no writable folder with this name has been created";

    /// Deletes a writable folder on all nodes.
    public interface Deleter {
        /// @return false if the folder has never existed
        boolean delete(GroupFolder folder) throws IOException;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(PATH, "listFolders", "List the group folders that you manage")
                        .requires(AccessRule.USE)
                        .answersList(FolderInfo.class, "the folders")
                        .handledBy(call ->
                                ApiCall.items(managed(call).map(this::info).toList())),
                Route.post(
                                PATH + "/{folder}/content",
                                "uploadFolder",
                                "Replace the content of a read-only group folder with a tar.gz archive")
                        .requires(AccessRule.PASSWORD_OR_SOCKET)
                        .fileBody(MEDIA_TYPE)
                        .answers(202, FolderInfo.class, "the archive is stored, and the nodes are downloading it")
                        .fails(404, NOT_FOUND)
                        .fails(409, "the folder is writable, or this node does not have the gateway role")
                        .fails(507, "the server does not have enough disk space")
                        .handledBy(this::upload),
                Route.delete(
                                PATH + "/{folder}",
                                "deleteFolder",
                                "Delete a writable group folder with its replicas and snapshots")
                        .requires(AccessRule.ADMIN_PASSWORD)
                        .answersNoContent("the nodes are deleting the files")
                        .fails(404, NEVER_CREATED)
                        .fails(409, "the folder is still in the settings, or this node cannot delete folders")
                        .handledBy(this::delete));
    }

    private Answer delete(ApiCall call) {
        String name = call.pathParameter("folder");
        if (!GroupFolder.NAME.matcher(name).matches()) throw call.refuse(404, NEVER_CREATED);
        GroupFolder folder = new GroupFolder(name, true);
        if (settings.get().stream().anyMatch(it -> it.folder().equals(folder)))
            throw call.refuse(409, "the folder is still in the settings; remove it there first");
        try {
            if (!deleter.delete(folder)) throw call.refuse(404, NEVER_CREATED);
        } catch (IOException refused) {
            throw call.refuse(409, String.valueOf(refused.getMessage()));
        }
        audit.note(call.auditEntry(Audit.EventType.FOLDER)
                .with("folder", name)
                .with("action", "delete")
                .withRequest(call.head()));
        return Answer.empty(204);
    }

    private Stream<FolderSettings> managed(ApiCall call) {
        return settings.get().stream().filter(it -> AccessPolicy.mayUploadFolder(call.caller(), it.uploaders()));
    }

    private FolderInfo info(FolderSettings folder) {
        return FolderInfo.of(folder, contents.get(folder.name()));
    }

    private FolderSettings requireManaged(ApiCall call) {
        return managed(call)
                .filter(it -> it.name().equals(call.pathParameter("folder")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, NOT_FOUND));
    }

    private Answer upload(ApiCall call) throws IOException {
        FolderSettings folder = call.authorize(this::requireManaged);
        if (folder.folder().writable())
            throw call.refuse(409, "the folder is writable; add files to it in My files or a session instead");
        FolderContent.Archive archive = store(call, folder);
        FolderContent.Version version = new FolderContent.Version(archive, time.instant());
        try {
            contents.update(folder.name(), known -> FolderContent.after(known, version, contents.writer()));
        } catch (WriteRefused refused) {
            throw call.refuse(409, String.valueOf(refused.getMessage()));
        }
        audit.note(call.auditEntry(Audit.EventType.FOLDER)
                .with("folder", folder.name())
                .with("sha256", archive.digest())
                .withRequest(call.head()));
        contents.awaitReplication();
        return ApiCall.json(202, info(folder));
    }

    private FolderContent.Archive store(ApiCall call, FolderSettings folder) throws IOException {
        long maxBytes = folder.maxBytes().orElse(defaultLimit.bytes());
        String tooLarge = "an upload can have at most " + TarArchive.MAX_ENTRIES + " files and " + (maxBytes >> 20)
                + " MiB; remove files, or ask an administrator to raise folders." + folder.name() + ".size";
        try {
            var stored = archives.put(call.request().body(maxBytes), maxBytes, file -> measure(call, file, maxBytes));
            return new FolderContent.Archive(stored.digest().value(), stored.checked());
        } catch (BodyTooLargeException _) {
            throw call.refuse(413, tooLarge);
        } catch (ArchiveRefusal refused) {
            throw switch (refused.reason()) {
                case INVALID_ENTRY -> call.refuse(400, String.valueOf(refused.getMessage()));
                case TOO_MANY_ENTRIES, TOO_LARGE -> call.refuse(413, tooLarge);
                case DISK_FULL -> call.refuse(507, String.valueOf(refused.getMessage()));
            };
        }
    }

    /// Validates an untrusted archive, and returns the total size of its files.
    private static long measure(ApiCall call, Path archive, long maxBytes) throws ArchiveRefusal {
        try {
            return TarArchive.read(archive, maxBytes, (_, _, _) -> {});
        } catch (ArchiveRefusal refused) {
            throw refused;
        } catch (IOException | IllegalArgumentException _) {
            throw call.refuse(400, "the upload is not a complete tar.gz archive; upload it again");
        }
    }
}
