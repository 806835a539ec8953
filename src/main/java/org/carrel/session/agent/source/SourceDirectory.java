package org.carrel.session.agent.source;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;

/// The directory that contains the downloaded revisions of one app.
/// @param node this node's name, if other nodes share the directory. Each node then has its own checkouts of a branch,
///     because it cannot know which checkouts the sessions of other nodes use
record SourceDirectory(Path root, Optional<NodeName> node) {
    private static final String COMMIT_SEPARATOR = "-";
    private static final String NODE_SEPARATOR = "_";

    Path revision(Source source) {
        return root.resolve(SourceFetcher.digest(source));
    }

    Path checkout(Source branch, String commit) {
        return root.resolve(
                SourceFetcher.digest(branch) + COMMIT_SEPARATOR + SourceFetcher.digest(branch.at(commit)) + suffix());
    }

    static boolean isCheckoutOf(Source branch, Path files) {
        return files.getFileName().toString().startsWith(SourceFetcher.digest(branch));
    }

    /// Returns the complete revisions, newest first, without the checkouts of other nodes.
    List<Path> revisions() {
        return SourceFetcher.completeRevisions(root).stream()
                .filter(this::isOwn)
                .toList();
    }

    Optional<Path> newestFixedRevision() {
        return revisions().stream().filter(it -> !isCheckout(it)).findFirst();
    }

    /// Returns the revisions that a download may delete if this node does not use them, newest first. Nodes that share
    /// the directory also share its fixed revisions, so one node's checkouts must not displace those.
    List<Path> replaceableBy(Path target) {
        boolean onlyCheckouts = node.isPresent() && isCheckout(target);
        return revisions().stream()
                .filter(it -> !onlyCheckouts || isCheckout(it))
                .toList();
    }

    private static boolean isCheckout(Path files) {
        return files.getFileName().toString().contains(COMMIT_SEPARATOR);
    }

    private boolean isOwn(Path files) {
        String name = files.getFileName().toString();
        return !name.contains(NODE_SEPARATOR) || name.endsWith(suffix());
    }

    private String suffix() {
        return node.map(name -> NODE_SEPARATOR + name.value()).orElse("");
    }
}
