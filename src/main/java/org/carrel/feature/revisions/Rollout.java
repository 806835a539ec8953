package org.carrel.feature.revisions;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.api.RevisionStatus;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;
import org.carrel.cli.Formatting;

/// Waits for the nodes to switch to a revision, and describes the result.
///
/// @param nodes the last status of each node
public record Rollout(int revision, List<RevisionStatus> nodes) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// Asks the local node for the current state.
    interface Source {
        RevisionOverview overview() throws IOException;
    }

    /// @throws CommandException if another revision replaces this one
    static Rollout await(SignedManifest revision, Source source, Duration timeout)
            throws IOException, InterruptedException, CommandException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            RevisionOverview overview = source.overview();
            if (!overview.history().currentId().equals(revision.id())) throw replaced(revision, overview.history());
            Rollout rollout = new Rollout(revision.number(), overview.nodes());
            if (!rollout.has(RevisionStatus.PENDING) || System.nanoTime() - deadline >= 0) return rollout;
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static CommandException replaced(SignedManifest revision, RevisionHistory history) {
        RevisionManifest winner = history.current().orElseThrow().manifest();
        boolean isLost = history.lineage().stream().noneMatch(it -> it.id().equals(revision.id()));
        return new CommandException(
                ExitCode.FAILED,
                "Your revision " + revision.number() + (isLost ? " lost a conflict with" : " was replaced by")
                        + " revision " + winner.number() + " from " + Formatting.clean(winner.author())
                        + ". To see which of your changes are not in effect, run: carrel apply --dry-run");
    }

    ExitCode exit() {
        if (has(RevisionStatus.REFUSED)) return ExitCode.FAILED;
        return has(RevisionStatus.PENDING) ? ExitCode.UNAVAILABLE : ExitCode.OK;
    }

    List<String> lines() {
        return nodes.stream().map(it -> it.node() + ": " + describe(it)).toList();
    }

    private boolean has(String state) {
        return nodes.stream().anyMatch(it -> it.state().equals(state));
    }

    private static String describe(RevisionStatus node) {
        String uses = node.revision() == null ? "its own files" : "revision " + node.revision();
        String problem = node.problem() == null ? "" : ": " + node.problem();
        return switch (node.state()) {
            case RevisionStatus.ACTIVE ->
                "uses " + uses
                        + (node.restart().isEmpty()
                                ? ""
                                : "; run `sudo systemctl reload carrel` on this node for: "
                                        + String.join(", ", node.restart()));
            case RevisionStatus.REFUSED -> "refused the revision, and keeps " + uses + problem;
            case RevisionStatus.UNREACHABLE -> "is unreachable, and will catch up when it returns";
            case RevisionStatus.UNSUPPORTED -> "keeps its own files until you upgrade it";
            default -> "has not switched yet, and keeps trying" + problem;
        };
    }
}
