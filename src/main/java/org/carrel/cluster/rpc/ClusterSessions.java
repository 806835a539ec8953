package org.carrel.cluster.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Feed;
import org.carrel.cluster.Node;
import org.carrel.session.Progress;
import org.carrel.session.ProgressFeed;
import org.carrel.session.Sessions;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sessions of all nodes: what concerns one goes to the node that has it.
public final class ClusterSessions implements Sessions {
    private static final Logger log = LoggerFactory.getLogger(ClusterSessions.class);

    private final Sessions here;
    private final Views views;
    private final RemoteNodes others;

    /// @param views with the sessions of all nodes
    public ClusterSessions(Sessions here, Views views, RemoteNodes others) {
        this.here = here;
        this.views = views;
        this.others = others;
    }

    @Override
    public Feed<Progress> watch(SessionId id) {
        return new ProgressFeed(views.follow(), id);
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws InterruptedException {
        Optional<Node> there = others.having(id);
        return there.isEmpty()
                ? here.stop(id, because)
                : heard(id, () -> there.get().stop(id, because));
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws InterruptedException {
        Optional<Node> there = others.having(id);
        return there.isEmpty()
                ? here.extend(id, by)
                : heard(id, () -> there.get().extend(id, by));
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException {
        Optional<Node> there = others.having(id);
        if (there.isEmpty()) return here.share(id, by, change);
        try {
            return there.get().share(id, by, change);
        } catch (IOException unheard) {
            log.warn("could not change how a session is shared session={} cause=\"{}\"", id, unheard.getMessage());
            return new SharingAnswer.Refused(
                    "the session's server is not responding or runs an older version of Carrel; try again later");
        }
    }

    private interface Asking {
        Optional<Session> now() throws IOException, InterruptedException;
    }

    private static Optional<Session> heard(SessionId id, Asking asking) throws InterruptedException {
        try {
            return asking.now();
        } catch (IOException unreached) {
            log.warn(
                    "could not reach the node where a session is running session={} cause=\"{}\"",
                    id,
                    unreached.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public List<String> log(SessionId id, int lines) throws InterruptedException {
        Optional<Node> there = others.having(id);
        try {
            return there.isEmpty() ? here.log(id, lines) : there.get().log(id, lines);
        } catch (IOException unreached) {
            return List.of("(the session's server is not responding: " + unreached.getMessage() + ")");
        }
    }

    @Override
    public Optional<Duration> usualStart(SessionKey key) {
        return here.usualStart(key);
    }
}
