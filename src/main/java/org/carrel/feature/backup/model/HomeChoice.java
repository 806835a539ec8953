package org.carrel.feature.backup.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;

/// Decides which directory becomes a user's home when several nodes are restored onto one machine. A user has a
/// directory on every node that has run one of their sessions, but only one of these is the current home.
/// @param current  the node whose directory becomes the home
/// @param setAside the nodes whose directories contain files and are kept under another name
public record HomeChoice(NodeName current, List<NodeName> setAside) {
    /// A user's directory on one node.
    /// @param bytes its size in the backup, or 0 if the directory is empty
    public record Directory(NodeName node, long bytes) {}

    public HomeChoice {
        setAside = List.copyOf(setAside);
    }

    /// Selects the directory on the user's recorded home node. If there is no such directory, selects the largest
    /// one.
    /// @param directories the user's directories; must not be empty
    /// @param recorded the user's home node according to the cluster's records
    public static HomeChoice of(List<Directory> directories, Optional<NodeName> recorded) {
        List<Directory> bestFirst = directories.stream()
                .sorted(Comparator.comparing((Directory it) -> !recorded.equals(Optional.of(it.node())))
                        .thenComparing(Directory::bytes, Comparator.reverseOrder())
                        .thenComparing(it -> it.node().value()))
                .toList();
        return new HomeChoice(
                bestFirst.getFirst().node(),
                bestFirst.stream()
                        .skip(1)
                        .filter(it -> it.bytes() > 0)
                        .map(Directory::node)
                        .toList());
    }
}
