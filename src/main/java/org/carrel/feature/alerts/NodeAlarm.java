package org.carrel.feature.alerts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;

/// Which machines fell silent and which are back, each said once for the whole cluster: every node follows what
/// happens,
/// and of those that answer the first by name speaks. One thread.
final class NodeAlarm {
    /// A restart, of Carrel or of a machine that boots quickly, is no news.
    static final Duration AFTER = Duration.ofMinutes(1);

    private final NodeName me;
    /// Who was silent from the beginning has been told of by those who ran before.
    private final Set<NodeName> heard = new HashSet<>();

    private final Map<NodeName, Instant> silent = new HashMap<>();

    NodeAlarm(NodeName me) {
        this.me = me;
    }

    sealed interface News {
        NodeName node();

        /// @param since    it last answered
        /// @param sessions it had then
        record Silent(NodeName node, Instant since, int sessions) implements News {}

        record Back(NodeName node, Duration after) implements News {}
    }

    /// To be asked now and then.
    /// @return what this node is to tell
    List<News> look(View view, Instant now) {
        List<News> news = new ArrayList<>();
        silent.keySet().retainAll(view.others().keySet());
        heard.retainAll(view.others().keySet());
        for (OtherNode other : view.others().values()) {
            Optional<Instant> since = other.silentSince();
            if (since.isPresent()) {
                boolean isNews = heard.contains(other.name())
                        && !now.isBefore(since.get().plus(AFTER))
                        && silent.putIfAbsent(other.name(), since.get()) == null;
                if (isNews) news.add(new News.Silent(other.name(), since.get(), sessions(other)));
            } else if (other.state() != OtherNode.State.UNREACHABLE) {
                heard.add(other.name());
                Instant was = silent.remove(other.name());
                if (was != null) news.add(new News.Back(other.name(), Duration.between(was, now)));
            }
        }
        return speaks(view) ? news : List.of();
    }

    private static int sessions(OtherNode node) {
        return node.hint()
                .map(hint -> hint.sessions().size() + hint.sessionsLeftOut())
                .orElse(0);
    }

    /// A machine that is just back leaves it to those who saw it go.
    private boolean speaks(View view) {
        return view.others().values().stream()
                .filter(other -> other.state() == OtherNode.State.UP)
                .filter(other -> heard.contains(other.name()))
                .noneMatch(other -> other.name().value().compareTo(me.value()) < 0);
    }
}
