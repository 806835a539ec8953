package org.carrel.server.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.auth.identity.FileUsers;
import org.carrel.cluster.Nodes;
import org.carrel.base.Troubles;
import org.carrel.cluster.view.Views;

/// Who stands otherwise in the users file of another gateway: they come in at one machine, and not at the next.
/// @param own as this machine's file names people
public record DifferingUsers(Views views, Nodes nodes, Supplier<FileUsers> own) implements Troubles {
    public static final String ABOUT = "users-differ";
    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final int NAMED_MOST = 5;

    @Override
    public List<Trouble> present() {
        FileUsers mine = own.get();
        List<Trouble> troubles = new ArrayList<>();
        try {
            nodes.all(views.current(), PATIENCE, node -> node.fileUsers(mine.digest()))
                    .answers()
                    .forEach((node, theirs) -> {
                        if (!theirs.digest().equals(mine.digest())) troubles.add(trouble(node, mine, theirs));
                    });
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return troubles;
    }

    static Trouble trouble(NodeName node, FileUsers mine, FileUsers theirs) {
        List<String> names = differing(mine.users(), theirs.users());
        String some = String.join(", ", names.subList(0, Math.min(NAMED_MOST, names.size())));
        String who = names.size() > NAMED_MOST ? some + " and " + (names.size() - NAMED_MOST) + " more" : some;
        return new Trouble(
                ABOUT,
                "the users file on " + node + " differs from the one on this node"
                        + (who.isEmpty() ? "" : "; affected users: " + who),
                "copy the same users file to every node, or move these users to"
                        + " the cluster's user registry with `carrel user import FILE`");
    }

    /// Of files that are told in part only what both parts reach.
    private static List<String> differing(SortedMap<String, String> mine, SortedMap<String, String> theirs) {
        TreeSet<String> names = new TreeSet<>(mine.keySet());
        names.addAll(theirs.keySet());
        String end = Stream.of(mine, theirs)
                .filter(it -> it.size() == FileUsers.MOST)
                .map(SortedMap::lastKey)
                .min(String::compareTo)
                .orElse("~");
        return names.headSet(end, true).stream()
                .filter(name -> !Objects.equals(mine.get(name), theirs.get(name)))
                .toList();
    }
}
