package org.carrel.remote;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import org.carrel.domain.machine.NodeId;
import org.carrel.door.PeerCalls;
import org.carrel.port.Peers;
import org.carrel.port.SharedCourses;

/// Learns from every gateway's door which courses there are: each answers with all of them as soon as one changes.
public final class CourseNews implements AutoCloseable {
    /// how long a call may wait for news: there are hardly any
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final EachDoor followed;

    /// @param version that this door told last
    record Ask(String version) {}

    record Told(String nodeId, SharedCourses.Edition edition) {
        Told {
            Wire.must(nodeId, "nodeId");
            Wire.must(edition, "edition");
        }
    }

    public CourseNews(
            NodeId me, ScheduledExecutorService lookout, Peers peers, PeerCalls calls, SharedCourses courses) {
        followed = new EachDoor(
                "courses", lookout, peers, calls.reachability(), door -> talk(me, door, calls, courses), door -> {});
    }

    private static EachDoor.Talk talk(NodeId me, SocketAddress door, PeerCalls calls, SharedCourses courses) {
        return new EachDoor.Talk() {
            private String version = "";

            @Override
            public boolean next() throws IOException, InterruptedException {
                Told told = NodeCalls.COURSES.ask(calls, door, new Ask(version), PATIENCE.plusSeconds(5));
                if (new NodeId(told.nodeId()).equals(me)) return false;
                courses.learn(told.edition().revisions());
                version = told.edition().version();
                return true;
            }
        };
    }

    @Override
    public void close() {
        followed.close();
    }
}
