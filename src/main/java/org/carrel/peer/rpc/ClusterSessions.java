package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.cluster.Node;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.Progress;
import org.carrel.session.ProgressFeed;
import org.carrel.session.Sessions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards each session operation to the node that runs the session.
public final class ClusterSessions implements Sessions {
    private static final Logger log = LoggerFactory.getLogger(ClusterSessions.class);
    /// Short, because a change is never reported if another change has already replaced it.
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    private final Sessions local;
    private final Views views;
    private final RemoteNodes others;

    /// @param views the views that contain the sessions of all nodes
    public ClusterSessions(Sessions local, Views views, RemoteNodes others) {
        this.local = local;
        this.views = views;
        this.others = others;
    }

    @Override
    public Feed<Progress> watch(SessionId id) {
        return new ProgressFeed(views.follow(), id);
    }

    @Override
    public Optional<Session> stop(SessionId id, End reason) throws InterruptedException {
        Optional<Node> remote = others.nodeOf(id);
        return remote.isEmpty()
                ? local.stop(id, reason)
                : callOrLog(id, () -> remote.get().stop(id, reason));
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws InterruptedException {
        Optional<Node> remote = others.nodeOf(id);
        return remote.isEmpty()
                ? local.extend(id, by)
                : callOrLog(id, () -> remote.get().extend(id, by));
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException {
        Optional<Node> remote = others.nodeOf(id);
        if (remote.isEmpty()) return local.share(id, by, change);
        try {
            SharingAnswer answer = remote.get().share(id, by, change);
            if (answer instanceof SharingAnswer.Done(var changed))
                views.awaitShown(view -> showsSharing(view, changed), REPORT_TIMEOUT);
            return answer;
        } catch (IOException failed) {
            log.warn("could not change how a session is shared session={} cause=\"{}\"", id, failed.getMessage());
            return new SharingAnswer.Refused(Message.plain(
                    "the session's server is not responding or runs an older version of Carrel; try again later"));
        }
    }

    private static boolean showsSharing(View view, Session changed) {
        return view.session(changed.id()).stream().allMatch(it -> it.sharing().equals(changed.sharing()));
    }

    private interface RemoteCall {
        Optional<Session> run() throws IOException, InterruptedException;
    }

    private static Optional<Session> callOrLog(SessionId id, RemoteCall call) throws InterruptedException {
        try {
            return call.run();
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
        Optional<Node> remote = others.nodeOf(id);
        try {
            return remote.isEmpty() ? local.log(id, lines) : remote.get().log(id, lines);
        } catch (IOException unreached) {
            return List.of("(the session's server is not responding: " + unreached.getMessage() + ")");
        }
    }

    @Override
    public Optional<Duration> typicalStartTime(SessionKey key) {
        return local.typicalStartTime(key);
    }
}
