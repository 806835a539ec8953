package org.carrel.backup;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.carrel.api.Json;
import org.carrel.backup.Archive.End;
import org.carrel.backup.Archive.Manifest;
import org.carrel.backup.Archive.OfNode;
import org.carrel.backup.Archive.Whole;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.file.OutgoingBytes;
import org.carrel.port.BackupDesk;
import org.carrel.port.BackupDesk.Content;
import org.carrel.port.BackupDesk.Piece;
import org.carrel.port.NodeFacts;
import org.carrel.port.Nodes;
import org.carrel.port.OtherNode;
import org.carrel.port.View;
import org.carrel.port.Views;

/// Collects the parts of all nodes into one archive, one after the other. It encrypts nothing: see `org.carrel.age`. A
/// node that doesn't answer, or breaks off, is named and doesn't keep the others out.
public final class ClusterBackup implements Part {
    private static final int TRIES = 3;
    /// Parts of one node that fail one behind the other before the rest of it is given up: each may take a minute.
    private static final int FAILURES_MOST = 3;

    /// Empty pieces one behind the other: some minutes.
    private static final int EMPTY_MOST = 60;

    private static final int NAMED_MOST = 20;

    private static final String HOMES = "homes/";

    private final Views views;
    private final Nodes nodes;
    private final Supplier<HomeLocations> book;
    private final Optional<KeyPart> key;
    private final InstantSource time;

    /// @param book where users' files are: who is missing is known by it, too
    /// @param key  the cluster's, where there is a cluster
    public ClusterBackup(
            Views views, Nodes nodes, Supplier<HomeLocations> book, Optional<KeyPart> key, InstantSource time) {
        this.views = views;
        this.nodes = nodes;
        this.book = book;
        this.key = key;
        this.time = time;
    }

    @Override
    public List<String> write(OutputStream to) throws IOException, InterruptedException {
        GZIPOutputStream packed = new GZIPOutputStream(to, 64 << 10) {
            {
                // much of what people keep is packed already, and more would take longer than the disk
                def.setLevel(Deflater.BEST_SPEED);
            }
        };
        OutputStream buffered = new BufferedOutputStream(packed, 64 << 10);
        Writing writing = new Writing(new TarOutput(buffered));
        writing.run();
        buffered.flush();
        packed.finish();
        return writing.missing;
    }

    private final class Writing {
        private final TarOutput tar;
        private final List<Whole> whole = new ArrayList<>();
        private final List<String> missing = new ArrayList<>();

        Writing(TarOutput tar) {
            this.tar = tar;
        }

        void run() throws IOException, InterruptedException {
            Map<NodeName, Content> contents = contents();
            List<OfNode> announced = new ArrayList<>();
            contents.forEach((name, content) -> announced.add(
                    new OfNode(name.value(), content.version(), content.settings(), content.state(), content.parts())));
            tar.add(
                    Archive.MANIFEST,
                    Json.bytes(new Manifest(Archive.FORMAT, time.instant(), announced)),
                    time.instant());
            if (key.isPresent()) key(key.get());
            for (NodeName name : contents.keySet())
                node(name, contents.get(name).parts());
            tar.add(Archive.END, Json.bytes(new End(whole, missing)), time.instant());
            tar.end();
        }

        private void key(KeyPart key) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            missing.addAll(key.write(bytes));
            if (key.files().isEmpty()) return;
            tar.add(Archive.KEY + "/000000", bytes.toByteArray(), time.instant());
            String sum = HexFormat.of().formatHex(OutgoingBytes.sha256().digest(bytes.toByteArray()));
            whole.add(new Whole(Archive.KEY, bytes.size(), sum));
        }

        /// This node's first. Homes that all machines share are taken from the first that has them.
        private Map<NodeName, Content> contents() throws InterruptedException {
            View view = views.current();
            List<NodeName> names =
                    new ArrayList<>(view.nodes().stream().map(NodeFacts::name).toList());
            for (OtherNode other : view.others().values().stream()
                    .sorted(Comparator.comparing(each -> each.name().value()))
                    .toList())
                if (other.state() == OtherNode.State.UNREACHABLE)
                    missing.add(silent(other.name(), "the node is unreachable"));
                else if (!names.contains(other.name())) names.add(other.name());
            Map<NodeName, Content> contents = new LinkedHashMap<>();
            boolean hasSharedHomes = false;
            for (NodeName name : names)
                try {
                    Content content = nodes.at(name).backup().content();
                    contents.put(name, hasSharedHomes && content.sharedHomes() ? withoutHomes(content) : content);
                    hasSharedHomes |= content.sharedHomes();
                } catch (IOException refused) {
                    missing.add(silent(name, String.valueOf(refused.getMessage())));
                }
            missing.addAll(homesBeside(contents.keySet()));
            return contents;
        }

        /// Also on machines that were off before this one began, of which it knows nothing else.
        private List<String> homesBeside(Set<NodeName> answering) {
            Map<NodeName, List<Owner>> beside = new TreeMap<>(Comparator.comparing(NodeName::value));
            book.get().entries().forEach((user, home) -> {
                if (!answering.contains(home.node()))
                    beside.computeIfAbsent(home.node(), it -> new ArrayList<>()).add(user);
            });
            List<String> said = new ArrayList<>();
            beside.forEach((node, users) -> said.add("the home directories of " + some(users)
                    + " were not backed up, because they are on a node that could not be backed up: " + node));
            return said;
        }

        private static String some(List<Owner> users) {
            String named =
                    users.stream().sorted().limit(NAMED_MOST).map(Owner::value).collect(Collectors.joining(", "));
            return users.size() <= NAMED_MOST ? named : named + " and " + (users.size() - NAMED_MOST) + " more";
        }

        private static String silent(NodeName name, String why) {
            return "node " + name + " was not backed up: " + why;
        }

        private static Content withoutHomes(Content content) {
            return new Content(
                    content.version(),
                    content.settings(),
                    content.state(),
                    true,
                    content.parts().stream()
                            .filter(part -> !part.startsWith(HOMES))
                            .toList());
        }

        private void node(NodeName name, List<String> parts) throws IOException, InterruptedException {
            int failures = 0;
            for (String part : parts) {
                if (failures == FAILURES_MOST) {
                    missing.add(name + ": the part " + part
                            + " and all later parts of the backup were skipped after repeated failures");
                    return;
                }
                failures = part(name + "/" + part, nodes.at(name).backup(), part) ? 0 : failures + 1;
            }
        }

        /// @return whether all of it came
        private boolean part(String name, BackupDesk desk, String part) throws IOException, InterruptedException {
            long bytes = 0;
            int empty = 0;
            Asking asking = new Asking(name, desk, part);
            for (long number = 0; ; number++) {
                Optional<Piece> next = asking.piece(number);
                if (next.isEmpty()) return false;
                Piece piece = next.get();
                empty = piece.bytes().length == 0 ? empty + 1 : 0;
                if (empty > EMPTY_MOST) {
                    missing.add(name + " was not backed up: the disk is not responding");
                    return false;
                }
                tar.add(String.format(Locale.ROOT, "%s/%06d", name, number), piece.bytes(), time.instant());
                bytes += piece.bytes().length;
                if (!piece.last()) continue;
                whole.add(new Whole(name, bytes, piece.sum()));
                String node = name.substring(0, name.indexOf('/'));
                for (String what : piece.missing()) missing.add(node + ": " + what);
                return true;
            }
        }

        /// Failures of the other side are noted; those of the archive itself end it.
        private final class Asking {
            private final String name;
            private final BackupDesk desk;
            private final String part;
            private String opened = "";

            Asking(String name, BackupDesk desk, String part) {
                this.name = name;
                this.desk = desk;
                this.part = part;
            }

            Optional<Piece> piece(long number) throws InterruptedException {
                String why = "";
                for (int tries = 0; tries < TRIES; tries++)
                    try {
                        if (opened.isEmpty()) opened = desk.open(part);
                        return Optional.of(desk.piece(opened, number));
                    } catch (IOException failed) {
                        // what comes later may only say that it was given up
                        if (why.isEmpty()) why = String.valueOf(failed.getMessage());
                    }
                missing.add(name + " was not backed up: " + why);
                return Optional.empty();
            }
        }
    }
}
