package org.carrel.remote;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.api.NoticeInfo;
import org.carrel.domain.machine.NodeId;
import org.carrel.door.PeerCalls;
import org.carrel.port.Peers;
import org.carrel.port.SharedNotice;
import org.carrel.port.SharedNotice.Announced;

/// Learns from every other gateway's door what an administrator announced to all users: each answers as soon as it
/// knows something later.
public final class NoticeNews implements AutoCloseable {
    /// how long a call may wait for news: there are hardly any
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final NodeId me;
    private final PeerCalls calls;
    private final SharedNotice notice;
    private final EachDoor followed;

    public NoticeNews(NodeId me, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, SharedNotice notice) {
        this.me = me;
        this.calls = calls;
        this.notice = notice;
        this.followed =
                new EachDoor("notices", lookout, peers, calls.reachability(), door -> () -> ask(door), door -> {});
    }

    private boolean ask(SocketAddress door) throws IOException, InterruptedException {
        Words.AskNotice asked = new Words.AskNotice(notice.latest().at(), PATIENCE.toMillis());
        Words.NoticeNow told = NodeCalls.NOTICE.ask(calls, door, asked, PATIENCE.plusSeconds(5));
        if (new NodeId(told.nodeId()).equals(me)) return false;
        notice.learn(new Announced(told.at(), Optional.ofNullable(told.notice()).map(NoticeInfo::notice)));
        return true;
    }

    @Override
    public void close() {
        followed.close();
    }
}
