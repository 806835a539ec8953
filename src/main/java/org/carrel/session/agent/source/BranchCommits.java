package org.carrel.session.agent.source;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.app.App;

/// The commits that the cluster has chosen for an app with a `branch` setting (ADR 78).
/// @param live the commit that new sessions use
/// @param head the newest known commit of the branch, which the nodes prepare before it becomes live
/// @param request counts the updates that administrators have requested; each one retries a failed commit at once
public record BranchCommits(Optional<String> live, Optional<String> head, long request) {
    public static final BranchCommits NONE = new BranchCommits(Optional.empty(), Optional.empty(), 0);

    /// Identifies an app together with the settings that determine its files.
    public static String key(App app) {
        return app.id().value() + "/"
                + SourceFetcher.digest(app.program().source().orElseThrow());
    }

    /// Returns the commits that a node needs, starting with the more urgent commit.
    List<String> needed() {
        return Stream.concat(live.stream(), head.stream()).distinct().toList();
    }
}
