package org.carrel.domain.placement;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Limit;

/// The progress of a placement, as shown to the waiting user.
public sealed interface PlacementStage {
    /// Returns a stable keyword on which API clients may depend.
    String word();

    /// Returns a description for the user that includes what happens next.
    String sentence();

    /// Returns the position in the queue, where 1 is next, or empty if the request is not queued.
    default Optional<Integer> queuePosition() {
        return switch (this) {
            case Queued(var position) -> Optional.of(position);
            case AtLimit(var limit, var position) -> Optional.of(position);
            default -> Optional.empty();
        };
    }

    /// The nodes are being queried, which normally takes milliseconds.
    record Looking() implements PlacementStage {
        @Override
        public String word() {
            return "looking";
        }

        @Override
        public String sentence() {
            return "some servers have not responded yet; try again in a moment";
        }
    }

    /// All eligible nodes are full.
    /// @param position the position in the queue, where 1 is next
    record Queued(int position) implements PlacementStage {
        @Override
        public String word() {
            return "in-line";
        }

        @Override
        public String sentence() {
            return "all servers that can run this app are full, and you are number " + position
                    + " in line; your session will start as soon as there is room";
        }
    }

    /// A session limit has been reached, although the nodes may have capacity.
    /// @param position the position in the queue, where 1 is next
    record AtLimit(Limit limit, int position) implements PlacementStage {
        @Override
        public String word() {
            return "at-limit";
        }

        @Override
        public String sentence() {
            return limit.describe() + (limit.max() == 1 ? " is in use" : " are in use") + ", and you are number "
                    + position + " in line; your session will start when another session ends";
        }
    }

    /// One of these unresponsive nodes may already run the session. The request waits until the nodes respond or
    /// the user chooses to start elsewhere.
    record HolderUnresponsive(List<NodeName> nodes) implements PlacementStage {
        @Override
        public String word() {
            return "holder-silent";
        }

        @Override
        public String sentence() {
            return nodes.stream().map(NodeName::value).collect(Collectors.joining(" or "))
                    + " may be running this session but " + (nodes.size() == 1 ? "is" : "are")
                    + " not responding; wait, or start a new session on"
                    + " another server and abandon the old session";
        }
    }

    /// The user's home node cannot accept the session now.
    /// @param reason a phrase about the node, such as "is being drained"
    record HomeUnavailable(NodeName node, String reason) implements PlacementStage {
        @Override
        public String word() {
            return "home-away";
        }

        @Override
        public String sentence() {
            return "your files are on " + node + ", which " + reason
                    + "; your session will start on that server as soon as possible";
        }
    }

    record Finished(PlacementOutcome outcome) implements PlacementStage {
        @Override
        public String word() {
            return "over";
        }

        @Override
        public String sentence() {
            return "the request is no longer waiting";
        }
    }
}
