package org.carrel.remote;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.publish.PublishedApp;
import org.carrel.door.PeerCalls;
import org.carrel.port.Node;
import org.carrel.port.Peers;

/// Learns from every gateway's door what has changed of published apps. Gateways tell each change by themselves; this
/// is for a node that was off, cut off or new.
public final class PublishedNews implements AutoCloseable {
    private final EachDoor followed;

    /// @param here this node
    public PublishedNews(NodeId me, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, Node here) {
        followed = new EachDoor(
                "published apps",
                lookout,
                peers,
                calls.reachability(),
                door -> talk(me, door, calls, here),
                door -> {});
    }

    private static EachDoor.Talk talk(NodeId me, SocketAddress door, PeerCalls calls, Node here) {
        return new EachDoor.Talk() {
            private String run = "";
            private long position;

            @Override
            public boolean next() throws IOException, InterruptedException {
                PublishWords.Changes told = NodeCalls.PUBLISHED_CHANGES.ask(
                        calls,
                        door,
                        new PublishWords.AskChanges(run, position, PublishWords.NEWS_PATIENCE.toMillis()),
                        PublishWords.NEWS_PATIENCE.plusSeconds(5));
                if (new NodeId(told.nodeId()).equals(me)) return false;
                for (PublishedApp app : told.apps()) here.publishing().learn(app);
                run = told.run();
                position = told.position();
                return true;
            }
        };
    }

    @Override
    public void close() {
        followed.close();
    }
}
