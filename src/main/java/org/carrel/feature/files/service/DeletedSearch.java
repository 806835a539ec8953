package org.carrel.feature.files.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles.Version;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.launch.storage.FileWorkers.Access;

/// Compares a home with one node's snapshots of it. Both workers send a folder's names in byte order, so no folder has
/// to fit in memory. The search is breadth-first, so a package library cannot use up the limits before the user's own
/// folders are reached.
final class DeletedSearch {
    private static final Duration SEARCH_TIME = Duration.ofSeconds(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /// These limits count the results and the folders to search.
    private static final int MAX_PATHS = 20_000;

    private static final int MAX_TOTAL_PATH_BYTES = 2 << 20;
    private static final int VERSION_FIELD = 5;
    private static final int WAS_FOLDER_FIELD = 6;

    private record Found(FileEntry entry, Instant at) {}

    private final List<Found> found = new ArrayList<>();
    private final Deque<HomePath> pending = new ArrayDeque<>();
    private boolean isComplete = true;
    private int paths;
    private long pathBytes;

    private DeletedSearch() {}

    static FileManager.Deleted run(FileRouter router, AccountId account, HomePath folder) throws InterruptedException {
        View view = router.views().current();
        Nodes.Responses<DeletedSearch> responses =
                router.nodes().all(view, TIMEOUT, node -> onNode(router, node.api(NodeFiles.class), account, folder));
        Map<String, Version> newest = new TreeMap<>();
        responses.answers().forEach((node, search) -> {
            for (Found it : search.found)
                newest.merge(
                        it.entry().path().value(),
                        new Version(new FileSource.Snapshot(node, it.at()), it.at(), it.entry()),
                        (one, other) -> one.at().isAfter(other.at()) ? one : other);
        });
        return new FileManager.Deleted(
                List.copyOf(newest.values()),
                responses.answers().values().stream().allMatch(it -> it.isComplete),
                router.nodes().silentWithHomes(router.views().current(), responses, NodeFiles.class));
    }

    private static DeletedSearch onNode(FileRouter router, NodeFiles node, AccountId account, HomePath folder)
            throws IOException, InterruptedException {
        DeletedSearch search = new DeletedSearch();
        try (WorkerConnection snapshots = router.openVersions(account, node)) {
            snapshots.startInteractive("browse");
            try (WorkerConnection home = router.open(account, Access.READ)) {
                home.startInteractive("browse");
                search.walk(folder, snapshots, home);
            }
        } catch (FileFailure failure) {
            if (failure.reason() != Reason.NOT_FOUND) throw failure;
        }
        return search;
    }

    private void walk(HomePath top, WorkerConnection snapshots, WorkerConnection home) throws IOException {
        long start = System.nanoTime();
        pending.add(top);
        while (!pending.isEmpty() && System.nanoTime() - start < SEARCH_TIME.toNanos())
            compare(pending.remove(), snapshots, home);
        isComplete &= pending.isEmpty();
    }

    private void compare(HomePath folder, WorkerConnection snapshots, WorkerConnection home) throws IOException {
        Frame current = home.request(folder);
        // The files of an unreadable folder are not deleted.
        if (!isEntry(current) && current.count(0) == 0) {
            isComplete = false;
            return;
        }
        Frame earlier = snapshots.request(folder);
        for (; isEntry(earlier); earlier = snapshots.receive()) {
            FileEntry entry = earlier.entry();
            byte[] name = entry.path().bytes();
            while (isEntry(current)
                    && Arrays.compareUnsigned(current.entry().path().bytes(), name) < 0) current = home.receive();
            if (!isEntry(current) || !current.entry().path().equals(entry.path()))
                addDeleted(folder, entry, Instant.ofEpochMilli(earlier.count(VERSION_FIELD)));
            // Programs constantly delete files in hidden folders such as `.cache`.
            else if (wasFolder(earlier) && !entry.path().value().startsWith("."))
                withinLimits(folder, entry).ifPresent(pending::add);
        }
        isComplete &= earlier.count(0) == 1;
        while (isEntry(current)) current = home.receive();
    }

    /// A folder of any version is searched, even if a file or link has since taken its name. COMPAT(0.17.0): A worker
    /// of 0.17.0 reports only the type in the newest version.
    private static boolean wasFolder(Frame earlier) throws FileFailure {
        return earlier.hasField(WAS_FOLDER_FIELD)
                ? earlier.count(WAS_FOLDER_FIELD) == 1
                : earlier.entry().type() == FileEntry.Type.FOLDER;
    }

    private void addDeleted(HomePath folder, FileEntry entry, Instant at) {
        if (entry.type() != FileEntry.Type.OTHER)
            withinLimits(folder, entry).ifPresent(path -> found.add(new Found(entry.withPath(path), at)));
    }

    private Optional<HomePath> withinLimits(HomePath folder, FileEntry entry) {
        int length = folder.bytes().length + 1 + entry.path().bytes().length;
        pathBytes += length;
        if (++paths <= MAX_PATHS && pathBytes <= MAX_TOTAL_PATH_BYTES && length <= HomePath.MAX_BYTES)
            return Optional.of(folder.resolve(entry.path().value()));
        isComplete = false;
        return Optional.empty();
    }

    private static boolean isEntry(Frame frame) {
        return frame.type() != Frame.RESULT;
    }
}
