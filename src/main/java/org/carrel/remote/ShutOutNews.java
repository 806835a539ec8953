package org.carrel.remote;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.domain.machine.NodeId;
import org.carrel.door.PeerCalls;
import org.carrel.port.Peers;
import org.carrel.trust.ShutOutList;
import org.carrel.trust.ShutOutList.Word;

/// Learns from every other node's door who is shut out: each answers as soon as its list has changed. What was missed
/// is heard from any that didn't, as `SharedNews` does with sign-outs.
public final class ShutOutNews implements AutoCloseable {
    /// how long a call may wait for news: there are hardly any
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final NodeId me;
    private final PeerCalls calls;
    private final ShutOutList list;
    private final EachDoor followed;

    public ShutOutNews(NodeId me, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, ShutOutList list) {
        this.me = me;
        this.calls = calls;
        this.list = list;
        this.followed = new EachDoor("revoked nodes", lookout, peers, calls.reachability(), this::talk, door -> {});
    }

    private EachDoor.Talk talk(SocketAddress door) {
        return new EachDoor.Talk() {
            private String digest = "";

            @Override
            public boolean next() throws IOException, InterruptedException {
                Words.AskShutOut asked = new Words.AskShutOut(digest, PATIENCE.toMillis());
                Words.ShutOut told = NodeCalls.SHUT_OUT.ask(calls, door, asked, PATIENCE.plusSeconds(5));
                if (new NodeId(told.nodeId()).equals(me)) return false;
                digest = told.digest();
                list.learn(words(told));
                return true;
            }
        };
    }

    private static List<Word> words(Words.ShutOut told) {
        if (told.words().size() > ShutOutList.MOST)
            throw new IllegalArgumentException("the node sent too many revocations in one response");
        return told.words().stream()
                .map(word -> new Word(new NodeId(word.node()), word.name(), word.at(), word.out(), word.signature()))
                .toList();
    }

    @Override
    public void close() {
        followed.close();
    }
}
