package org.carrel.domain.visitor;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.user.Visitor;

/// One node's count of the visitors in the cluster, with the average duration of recent visits.
/// @param present the visitors who have a session or are about to get one
/// @param meanDuration the mean duration of the visits that ended recently; empty if there are none
public record VisitorCount(Set<Visit> present, Optional<Duration> meanDuration) {
    /// One visitor at one app.
    public record Visit(Visitor visitor, AppId app) {}

    public VisitorCount {
        present = Set.copyOf(present);
    }

    /// @param admitted the admitted visitors whose sessions are not visible yet
    static VisitorCount of(Collection<Session> sessions, Set<Visit> admitted) {
        Set<Visit> present = new HashSet<>(admitted);
        long millis = 0;
        int left = 0;
        for (Session session : sessions) {
            if (!(session.owner() instanceof Visitor visitor)) continue;
            if (session.state() instanceof Ended(var end, var at)) {
                millis += Math.max(0, Duration.between(session.since(), at).toMillis());
                left++;
            } else present.add(new Visit(visitor, session.app()));
        }
        return new VisitorCount(present, left == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis / left)));
    }

    VisitorCount with(Visit entering) {
        Set<Visit> more = new HashSet<>(present);
        more.add(entering);
        return new VisitorCount(more, meanDuration);
    }

    int total() {
        return present.size();
    }

    int countForApp(AppId app) {
        return (int) present.stream().filter(it -> it.app().equals(app)).count();
    }

    int countForNetwork(String network) {
        return (int) present.stream()
                .filter(it -> it.visitor().network().equals(network))
                .count();
    }

    /// Estimates the waiting time.
    /// @param position the position in the queue, starting at 1
    /// @param capacity the number of visitors who can have a session at the same time
    Optional<Duration> estimateWait(int position, int capacity) {
        return meanDuration.map(mean -> mean.multipliedBy(position).dividedBy(Math.max(1, capacity)));
    }
}
