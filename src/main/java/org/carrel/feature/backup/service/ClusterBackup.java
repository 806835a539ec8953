package org.carrel.feature.backup.service;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.base.Digests;
import org.carrel.base.json.Json;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.backup.model.Completeness;
import org.carrel.feature.backup.service.BackupArchive.CompletePart;
import org.carrel.feature.backup.service.BackupArchive.Manifest;
import org.carrel.feature.backup.service.BackupArchive.MovedHome;
import org.carrel.feature.backup.service.BackupArchive.NodeEntry;
import org.carrel.feature.backup.service.BackupArchive.Trailer;
import org.carrel.feature.backup.service.BackupService.Content;

/// Collects the parts of all nodes into one unencrypted archive. A node or part that fails is reported, and the backup
/// continues with the others.
/// @param locations used to follow the homes that move, and to report those that are missing
/// @param key       empty if this node is not in a cluster
public record ClusterBackup(
        Views views, Nodes nodes, Supplier<HomeLocations> locations, Optional<KeyPart> key, InstantSource time)
        implements BackupScheduler.Writer {
    /// The maximum number of messages about missing backup parts. The same limit applies to missing files. More
    /// messages could make `end.json` too large for `BackupArchive` to read.
    static final int MAX_MISSING = 1_000;

    private static final int MAX_NAMED_USERS = 20;
    /// If a node fails to respond this many times in a row, the backup skips the rest of that node's data. Each
    /// further attempt could take minutes.
    private static final int MAX_UNANSWERED = 3;
    /// COMPAT(0.17.0): Carrel 0.17.0 and earlier end their list of parts at this length, without a message.
    static final int MAX_PARTS_OF_OLDER_NODE = 25_000;

    @Override
    public BackupOutcome write(OutputStream to) throws IOException, InterruptedException {
        GZIPOutputStream compressed = new GZIPOutputStream(to, 64 << 10) {
            {
                // Many user files are already compressed, and a higher level would be slower than the disk.
                def.setLevel(Deflater.BEST_SPEED);
            }
        };
        OutputStream buffered = new BufferedOutputStream(compressed, 64 << 10);
        BackupOutcome outcome = new BackupRun(Tarballs.writer(buffered)).run();
        buffered.flush();
        compressed.finish();
        return outcome;
    }

    private final class BackupRun {
        private final TarArchiveOutputStream tar;
        private final List<CompletePart> complete = new ArrayList<>();
        /// The names of the parts that were requested. A name can be used only once in an archive.
        private final Set<String> requested = new HashSet<>();
        /// The cause of each part's failure. A failure does not count if another node provides the home instead.
        private final Map<String, String> failures = new LinkedHashMap<>();

        private final Map<NodeName, Integer> unanswered = new HashMap<>();
        private final MissingList missingParts = new MissingList(MAX_MISSING);
        private final MissingList missingFiles = new MissingList(MAX_MISSING);

        BackupRun(TarArchiveOutputStream tar) {
            this.tar = tar;
        }

        BackupOutcome run() throws IOException, InterruptedException {
            HomeLocations atStart = locations.get();
            Map<NodeName, Content> contents = contents();
            reportHomesOutside(contents.keySet(), atStart);
            List<NodeEntry> announced = new ArrayList<>();
            contents.forEach((name, content) -> announced.add(new NodeEntry(
                    name.value(), content.version(), content.settings(), content.state(), content.parts())));
            addJson(BackupArchive.MANIFEST, new Manifest(BackupArchive.FORMAT, time.instant(), announced));
            if (key.isPresent()) addKey(key.get());
            contents.forEach(this::reportShortenedList);
            Map<String, NodeName> homeNodes = new HashMap<>();
            atStart.entries().forEach((user, home) -> homeNodes.put(PartNames.home(user), home.node()));
            addNodes(
                    contents, (node, part) -> homeNodes.getOrDefault(part, node).equals(node));
            List<MovedHome> moved = addHomesMovedSince(atStart, contents.keySet());
            // A user's directories on other nodes come last, because a home that moves there needs the part's name.
            addNodes(contents, (node, part) -> !requested.contains(node + "/" + part));
            for (Map.Entry<NodeName, Content> node : contents.entrySet())
                if (!node.getValue().sharedHomes()) reportAbsentHomes(node.getKey(), node.getValue(), atStart);
            failures.forEach((part, cause) -> missingParts.add(part + " was not backed up: " + cause));
            BackupOutcome outcome = outcome();
            addJson(BackupArchive.END, new Trailer(complete, outcome.missing(), moved));
            tar.finish();
            return outcome;
        }

        private void add(String name, byte[] content) throws IOException {
            Tarballs.add(tar, name, content, time.instant());
        }

        /// Fails the backup if a restore would refuse it, so that it does not replace a usable backup.
        private void addJson(String name, Object value) throws IOException {
            byte[] json = Json.bytes(value);
            if (json.length > BackupArchive.MAX_JSON_BYTES)
                throw new IOException("the cluster has too many home directories for one backup; see"
                        + " docs/guide/size.md, and delete the files of removed users");
            add(name, json);
        }

        private BackupOutcome outcome() {
            List<String> parts = missingParts.messages();
            List<String> files = missingFiles.messages();
            Completeness completeness = !parts.isEmpty()
                    ? Completeness.PARTS_MISSING
                    : !BackupOutcome.failures(files).isEmpty() ? Completeness.FILES_MISSING : Completeness.COMPLETE;
            return new BackupOutcome(
                    completeness, Stream.concat(parts.stream(), files.stream()).toList());
        }

        private void addKey(KeyPart key) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            key.write(bytes).forEach(missingFiles::add);
            if (key.files().isEmpty()) return;
            add(BackupArchive.KEY + "/000000", bytes.toByteArray());
            String sum = HexFormat.of().formatHex(Digests.sha256().digest(bytes.toByteArray()));
            complete.add(new CompletePart(BackupArchive.KEY, bytes.size(), sum));
        }

        /// Asks each node which backup parts it has, starting with the local node. Home directories on a shared
        /// file system are listed only for the first node that has them.
        private Map<NodeName, Content> contents() throws InterruptedException {
            View view = views.current();
            List<NodeName> names =
                    new ArrayList<>(view.nodes().stream().map(NodeFacts::name).toList());
            for (OtherNode other : view.others().values().stream()
                    .sorted(Comparator.comparing(each -> each.name().value()))
                    .toList())
                if (other.state() == OtherNode.State.UNREACHABLE) reportNode(other.name(), "the node is unreachable");
                else if (!names.contains(other.name())) names.add(other.name());
            for (String name : view.absentNames())
                reportNode(new NodeName(name), "the node has not been seen since Carrel started");
            Map<NodeName, Content> contents = new LinkedHashMap<>();
            boolean hasSharedHomes = false;
            for (NodeName name : names)
                try {
                    Content content = nodes.at(name).api(BackupService.class).content();
                    contents.put(name, hasSharedHomes && content.sharedHomes() ? withoutHomes(content) : content);
                    hasSharedHomes |= content.sharedHomes();
                } catch (IOException failed) {
                    reportNode(name, String.valueOf(failed.getMessage()));
                }
            return contents;
        }

        private void addNodes(Map<NodeName, Content> contents, BiPredicate<NodeName, String> isDue)
                throws IOException, InterruptedException {
            for (Map.Entry<NodeName, Content> node : contents.entrySet())
                for (String part : node.getValue().parts())
                    if (isDue.test(node.getKey(), part)) addIfResponding(node.getKey(), part);
        }

        private void addIfResponding(NodeName node, String part) throws IOException, InterruptedException {
            requested.add(node + "/" + part);
            int count = unanswered.getOrDefault(node, 0);
            if (count == MAX_UNANSWERED) reportPart(node, part, "the node stopped responding");
            else unanswered.put(node, addPart(node, part) || responds(node) ? 0 : count + 1);
        }

        private boolean responds(NodeName node) throws InterruptedException {
            try {
                nodes.at(node).api(BackupService.class).content();
                return true;
            } catch (IOException failed) {
                return false;
            }
        }

        /// @return whether the whole part arrived
        /// @throws IOException only if the archive cannot be written
        private boolean addPart(NodeName node, String part) throws IOException, InterruptedException {
            PartDownload download;
            try {
                download = new PartDownload(nodes.at(node).api(BackupService.class), part);
            } catch (IOException leftTheCluster) {
                reportPart(node, part, String.valueOf(leftTheCluster.getMessage()));
                return false;
            }
            String name = node + "/" + part;
            long bytes = 0;
            while (true)
                switch (download.next()) {
                    case PartDownload.Next.Failed(var cause) -> {
                        reportPart(node, part, cause);
                        return false;
                    }
                    case PartDownload.Next.Received(var number, var piece) -> {
                        add(String.format(Locale.ROOT, "%s/%06d", name, number), piece.bytes());
                        bytes += piece.bytes().length;
                        if (!piece.last()) continue;
                        complete.add(new CompletePart(name, bytes, piece.sum()));
                        piece.missing().forEach(message -> missingFiles.add(node + ": " + message));
                        return true;
                    }
                }
        }

        private void reportShortenedList(NodeName node, Content content) {
            if (content.parts().size() == MAX_PARTS_OF_OLDER_NODE && !MinimumVersion.V0_18.isMetBy(content.version()))
                missingParts.add("some home directories on " + node + " may be missing, because its version of Carrel"
                        + " lists only " + MAX_PARTS_OF_OLDER_NODE + " parts; upgrade the node");
        }

        private void reportNode(NodeName node, String cause) {
            missingParts.add("node " + node + " was not backed up: " + cause);
        }

        private void reportPart(NodeName node, String part, String cause) {
            failures.put(node + "/" + part, cause);
        }

        /// Reports the homes on nodes that are not in the backup, including nodes that have left the cluster.
        private void reportHomesOutside(Set<NodeName> included, HomeLocations homes) {
            Map<NodeName, List<Owner>> outside = new TreeMap<>(Comparator.comparing(NodeName::value));
            homes.entries().forEach((user, home) -> {
                if (!included.contains(home.node()))
                    outside.computeIfAbsent(home.node(), _ -> new ArrayList<>()).add(user);
            });
            outside.forEach((node, users) -> missingParts.add("the home directories of " + names(users)
                    + " were not backed up, because they are on a node that could not be backed up: " + node));
        }

        /// Reports the home directories that should be on `node` but are missing.
        ///
        /// A missing directory is normal if the user's first session never started. It is therefore reported in
        /// only two cases:
        /// * The node knows that the directory once existed.
        /// * Most of the node's home directories are missing, as on a new disk.
        private void reportAbsentHomes(NodeName node, Content content, HomeLocations atStart)
                throws InterruptedException {
            HomeLocations now = locations.get();
            List<Owner> recorded = atStart.entries().keySet().stream()
                    .filter(user -> user.hasPersistentHome() && atStart.of(user).equals(Optional.of(node)))
                    .filter(user -> now.of(user).equals(Optional.of(node)))
                    .toList();
            Set<String> announced = Set.copyOf(content.parts());
            List<Owner> absent = new ArrayList<>();
            for (Owner user : recorded) {
                String part = PartNames.home(user);
                if (announced.contains(part)) continue;
                try {
                    if (isEmpty(node, part)) absent.add(user);
                } catch (IOException failed) {
                    reportPart(node, part, String.valueOf(failed.getMessage()));
                    if (!responds(node)) return;
                }
            }
            if (absent.size() * 2 > recorded.size())
                missingParts.add("the home directories of " + names(absent)
                        + " were not backed up, because they are missing on " + node);
        }

        /// Downloads a home directory that the node did not list, and returns whether the download is empty.
        /// The directory may exist, because the node can list it under the user's system account instead.
        ///
        /// This method reads to the end, so that the node can close the download.
        private boolean isEmpty(NodeName node, String part) throws IOException, InterruptedException {
            PartDownload download = new PartDownload(nodes.at(node).api(BackupService.class), part);
            boolean isEmpty = true;
            while (true)
                switch (download.next()) {
                    case PartDownload.Next.Failed(var cause) -> throw new IOException(cause);
                    case PartDownload.Next.Received(var _, var piece) -> {
                        isEmpty &= piece.bytes().length == 0;
                        if (piece.last()) return isEmpty;
                    }
                }
        }

        /// Backs up the homes that have moved during the backup from their new nodes. This also replaces a copy that
        /// the old node has provided, because the records of some nodes in the backup may already name the new
        /// node.
        private List<MovedHome> addHomesMovedSince(HomeLocations before, Set<NodeName> included)
                throws IOException, InterruptedException {
            HomeLocations now = locations.get();
            List<MovedHome> moved = new ArrayList<>();
            List<Owner> missed = new ArrayList<>();
            for (Map.Entry<Owner, HomeLocations.Entry> home : before.entries().entrySet()) {
                Owner user = home.getKey();
                HomeLocations.Entry from = home.getValue();
                HomeLocations.Entry to = now.entry(user).orElse(from);
                if (to.node().equals(from.node()) && to.version() == from.version()) continue;
                String part = PartNames.home(user);
                String name = to.node() + "/" + part;
                if (included.contains(to.node()) && !requested.contains(name)) addIfResponding(to.node(), part);
                if (complete.stream().noneMatch(it -> it.name().equals(name) && it.bytes() > 0)) {
                    missed.add(user);
                    continue;
                }
                moved.add(MovedHome.of(user, to));
                if (!to.node().equals(from.node())) discard(from.node() + "/" + part);
            }
            if (!missed.isEmpty())
                missingParts.add("the home directories of " + names(missed)
                        + " may be missing, because they were moved to another node during the backup");
            return moved;
        }

        /// The part's bytes stay in the archive, but a restore skips every part that the trailer does not list.
        private void discard(String name) {
            complete.removeIf(it -> it.name().equals(name));
            failures.remove(name);
            requested.add(name);
        }
    }

    private static String names(List<Owner> users) {
        String named =
                users.stream().sorted().limit(MAX_NAMED_USERS).map(Owner::value).collect(Collectors.joining(", "));
        return users.size() <= MAX_NAMED_USERS ? named : named + " and " + (users.size() - MAX_NAMED_USERS) + " more";
    }

    private static Content withoutHomes(Content content) {
        List<String> parts =
                content.parts().stream().filter(part -> !PartNames.isHome(part)).toList();
        return new Content(content.version(), content.settings(), content.state(), true, parts);
    }
}
