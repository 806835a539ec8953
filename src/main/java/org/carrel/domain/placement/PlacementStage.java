package org.carrel.domain.placement;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.text.Message;

/// The progress of a placement, as shown to the waiting user.
public sealed interface PlacementStage {
    /// Returns a stable keyword on which API clients may depend.
    String word();

    /// Returns a description for the user that includes what happens next.
    Message message();

    default String sentence() {
        return message().text();
    }

    /// Returns the position in the queue, where 1 is next, or empty if the request is not queued.
    default Optional<Integer> queuePosition() {
        return switch (this) {
            case Queued(var position) -> Optional.of(position);
            case AtLimit(var limit, var position) -> Optional.of(position);
            default -> Optional.empty();
        };
    }

    /// Returns the progress from 0 to 99, or empty if this stage has no measure of progress.
    default Optional<Integer> percentDone() {
        return this instanceof MovingHome(var percent) ? Optional.of(percent) : Optional.empty();
    }

    /// Returns whether this stage is an ordinary step of a start, rather than an obstacle or a place in a queue.
    default boolean endsByItself() {
        return this instanceof Looking || this instanceof MovingHome;
    }

    /// The nodes are being queried, which normally takes milliseconds.
    record Looking() implements PlacementStage {
        @Override
        public String word() {
            return "looking";
        }

        @Override
        public Message message() {
            return Message.of("start.looking", "some servers have not responded yet; try again in a moment");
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
        public Message message() {
            return Message.of(
                    "start.queued",
                    "all servers that can run this app are full, and you are number {place} in"
                            + " line; your session will start as soon as there is room",
                    position);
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
        public Message message() {
            return limit.max() == 1
                    ? Message.of(
                            "limit.queued-for-one",
                            "{limit} is in use, and you are number {place} in line; your session will"
                                    + " start when another session ends",
                            limit.describe(),
                            position)
                    : Message.of(
                            "limit.queued",
                            "{limit} are in use, and you are number {place} in line; your session will"
                                    + " start when another session ends",
                            limit.describe(),
                            position);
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
        public Message message() {
            String names = nodes.stream().map(NodeName::value).collect(Collectors.joining(" or "));
            return nodes.size() == 1
                    ? Message.of(
                            "start.holder-unreachable",
                            "{node} may be running this session but is not responding; wait, or start a"
                                    + " new session on another server and abandon the old session",
                            names)
                    : Message.of(
                            "start.holders-unreachable",
                            "{nodes} may be running this session but are not responding; wait, or start a"
                                    + " new session on another server and abandon the old session",
                            names);
        }
    }

    /// The user's home node cannot accept the session now.
    /// @param reason a phrase about the node, such as "is being drained"
    record HomeUnavailable(NodeName node, Message reason) implements PlacementStage {
        @Override
        public String word() {
            return "home-away";
        }

        @Override
        public Message message() {
            return Message.of(
                    "start.home-unavailable",
                    "your files are on {node}, which {why}; your session will start on that server"
                            + " as soon as possible",
                    node,
                    reason);
        }
    }

    /// The user's home is moving to a node on which the session can start.
    /// @param percent the estimated progress, from 0 to 99
    record MovingHome(int percent) implements PlacementStage {
        /// The key of the problem that a node reports during an automatic move.
        public static final String PROBLEM_KEY = "home.moving-automatically";

        @Override
        public String word() {
            return "moving-home";
        }

        @Override
        public Message message() {
            return Message.of(
                    "start.moving-home",
                    "your files are moving to another server ({percent}% done); your session will then start there",
                    percent);
        }
    }

    record Finished(PlacementOutcome outcome) implements PlacementStage {
        @Override
        public String word() {
            return "over";
        }

        @Override
        public Message message() {
            return Message.of("start.not-waiting", "the request is no longer waiting");
        }
    }
}
