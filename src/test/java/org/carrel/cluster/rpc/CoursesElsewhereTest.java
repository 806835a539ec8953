package org.carrel.cluster.rpc;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.courses.model.Course;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.session.access.Admission;
import org.carrel.support.Await;
import org.carrel.support.CourseHouse;
import org.carrel.support.FakeAgent;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoursesElsewhereTest {
    @Test
    void what_is_planned_at_a_gateway_is_known_where_sessions_run(@TempDir Path directory) throws Exception {
        try (PeerLab lab = new PeerLab(directory)) {
            Trust gateway = lab.node("gateway", Set.of(Role.GATEWAY));
            Trust agent = lab.node("agent", Set.of(Role.AGENT));
            CourseStore planning = new CourseStore(lab.store(gateway).map(CourseStore.TYPE));
            CourseStore heard = new CourseStore(lab.store(agent).map(CourseStore.TYPE));
            FakeAgent views = new FakeAgent(0);
            Door door = lab.door(
                    gateway,
                    DoorLimits.DEFAULT,
                    _ -> new Admission.Verdict.Absent(),
                    views,
                    lab.server(gateway, views));
            lab.keep(new StoreReplication(
                    agent.node(),
                    lab.lookout(),
                    () -> List.of(door.address()),
                    lab.keep(new PeerCalls(agent)),
                    lab.store(agent)));

            Course course = CourseHouse.course("Statistics", "quiz", 60, Duration.ZERO);
            planning.put(course);
            Await.until("it is known", () -> heard.all().equals(List.of(course)));
            planning.delete(course);
            Await.until("it is gone", () -> heard.all().isEmpty());
        }
    }
}
