package org.carrel.peer.rpc;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.courses.model.Course;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.access.Admission;
import org.carrel.support.Await;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CourseReplicationTest {
    @Test
    void a_course_created_on_a_gateway_replicates_to_an_agent(@TempDir Path directory) throws Exception {
        try (PeerClusterFixture lab = new PeerClusterFixture(directory)) {
            ClusterTrust gateway = lab.node("gateway", Set.of(Role.GATEWAY));
            ClusterTrust agent = lab.node("agent", Set.of(Role.AGENT));
            CourseStore planning = new CourseStore(lab.store(gateway).map(CourseStore.TYPE));
            CourseStore replica = new CourseStore(lab.store(agent).map(CourseStore.TYPE));
            FakeAgent views = new FakeAgent(0);
            PeerServer peerServer = lab.openPeerServer(
                    gateway,
                    PeerServerLimits.DEFAULT,
                    _ -> new Admission.Verdict.Absent(),
                    views,
                    lab.server(gateway, views));
            lab.closeLater(new StoreReplication(
                    agent.node(),
                    () -> List.of(peerServer.address()),
                    lab.closeLater(new PeerCalls(agent)),
                    lab.store(agent)));

            Course course = CourseFixture.course("Statistics", "quiz", 60, Duration.ZERO);
            planning.put(course);
            Await.until("it is known", () -> replica.all().equals(List.of(course)));
            planning.delete(course);
            Await.until("it is gone", () -> replica.all().isEmpty());
        }
    }
}
