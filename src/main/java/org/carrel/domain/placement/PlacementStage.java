package org.carrel.domain.placement;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Limit;

/// Where a placement stands, to be shown to the user who waits.
public sealed interface PlacementStage {
    /// one that programs may depend on
    String word();

    /// with the next step, for people
    String sentence();

    /// in the queue; 1 is next
    default Optional<Integer> place() {
        return switch (this) {
            case InLine(var position) -> Optional.of(position);
            case AtLimit(var limit, var position) -> Optional.of(position);
            default -> Optional.empty();
        };
    }

    /// Asking around; a matter of milliseconds.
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

    /// All machines that would do are full.
    /// @param position 1: next
    record InLine(int position) implements PlacementStage {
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

    /// There may be room, but not for this user yet.
    /// @param position 1: next
    record AtLimit(Limit limit, int position) implements PlacementStage {
        @Override
        public String word() {
            return "at-limit";
        }

        @Override
        public String sentence() {
            return limit.taken() + (limit.most() == 1 ? " is in use" : " are in use") + ", and you are number "
                    + position + " in line; your session will start when another session ends";
        }
    }

    /// One of these may hold the session already and does not answer. Nothing is begun until it does, or until the user
    /// says "elsewhere".
    record HolderSilent(List<NodeName> nodes) implements PlacementStage {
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

    /// The machine with the user's files can't take it now.
    /// @param why a part of a sentence that begins with the node's name
    record HomeAway(NodeName node, String why) implements PlacementStage {
        @Override
        public String word() {
            return "home-away";
        }

        @Override
        public String sentence() {
            return "your files are on " + node + ", which " + why
                    + "; your session will start on that server as soon as possible";
        }
    }

    record Over(PlacementOutcome outcome) implements PlacementStage {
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
