package org.carrel.feature.branches;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.api.ApiProtocol;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Source;
import org.carrel.session.agent.source.BranchCommits;
import org.carrel.session.agent.source.CheckoutStatus;
import org.jspecify.annotations.Nullable;

/// An app's branch in the REST API.
/// @param state `current`, `updating` or `failed`
/// @param commit the commit that new sessions use
/// @param pendingCommit a newer commit that is not in service yet
/// @param nodes the responding nodes that run the app
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BranchInfo(
        String app,
        String source,
        String branch,
        @Nullable String folder,
        @Nullable Long followSeconds,
        String state,
        @Nullable String commit,
        @Nullable String pendingCommit,
        @Nullable Instant checkedAt,
        List<String> errors,
        List<NodeCommitInfo> nodes) {
    static final String PATH = ApiProtocol.ROOT + "/branches";
    static final String CURRENT = "current";
    static final String UPDATING = "updating";
    static final String FAILED = "failed";

    /// @param commit absent while the node does not serve the branch
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record NodeCommitInfo(String node, @Nullable String commit) {}

    static BranchInfo of(App app, BranchRecord record, ClusterReport cluster) {
        Source source = app.program().source().orElseThrow();
        Source.Branch branch = LocalBranches.branchOf(app);
        String key = BranchCommits.key(app);
        List<String> errors = errors(key, record, cluster);
        Map<String, CheckoutStatus> checkouts = cluster.checkouts(key);
        boolean isCurrent = !record.isLookupRequested()
                && record.candidate().isEmpty()
                && checkouts.values().stream()
                        .allMatch(it -> it.commit().equals(record.live().value()));
        return new BranchInfo(
                app.id().value(),
                Excerpts.withoutCredentials(source.address()),
                branch.name(),
                source.folder().isEmpty() ? null : source.folder(),
                branch.interval().map(Duration::toSeconds).orElse(null),
                !errors.isEmpty() ? FAILED : isCurrent ? CURRENT : UPDATING,
                record.live().value().orElse(null),
                record.candidate().orElse(null),
                record.lookup().value().map(BranchRecord.Lookup::at).orElse(null),
                errors,
                checkouts.entrySet().stream()
                        .map(it -> new NodeCommitInfo(
                                it.getKey(), it.getValue().commit().orElse(null)))
                        .toList());
    }

    private static List<String> errors(String key, BranchRecord record, ClusterReport cluster) {
        if (cluster.follower(key, record).isEmpty())
            return List.of("no gateway can look up the branch; start a gateway that has no `node.engine` setting");
        if (cluster.checkouts(key).isEmpty()) return List.of("no responding node runs the app");
        // The errors of the previous attempt are not the result of the requested update.
        if (record.isLookupRequested()) return List.of();
        List<String> errors = new ArrayList<>(record.lookupError().stream().toList());
        cluster.checkouts(key)
                .forEach((node, status) -> record.head()
                        .value()
                        .map(status.failures()::get)
                        .ifPresent(reason -> errors.add(node + ": " + reason)));
        return errors;
    }
}
