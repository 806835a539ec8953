package org.carrel.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.text.Message;
import org.carrel.support.Await;
import org.carrel.tools.demo.ClassSize.Room;
import org.carrel.tools.demo.DemoCluster.LiveSession;
import org.junit.jupiter.api.Test;

/// Tests the size of the demo's class, its arrival and its departure.
class DemoClassTest {
    private static final long MIB = 1L << 20;
    private static final Resources STUDENT = new Resources(50, 400 * MIB);
    private static final Resources EDITOR = new Resources(50, 1000 * MIB);

    private final FakeDemoCluster cluster = new FakeDemoCluster();
    private final DemoClass students = new DemoClass(cluster, Duration.ZERO);

    @Test
    void every_node_keeps_room_for_an_editor() {
        assertThat(size(new Room(new Resources(1000, 2199 * MIB), 100, false))).isEqualTo(6);
        assertThat(size(new Room(new Resources(1000, 1200 * MIB), 100, false))).isZero();
        assertThat(size(new Room(new Resources(1000, 1200 * MIB), 100, true))).isEqualTo(3);
        assertThat(size(new Room(new Resources(1000, 9000 * MIB), 2, false))).isEqualTo(3);
        assertThat(size(new Room(new Resources(100, 9000 * MIB), 100, false))).isEqualTo(3);
    }

    private static int size(Room eachOfThreeNodes) {
        return ClassSize.of(Collections.nCopies(3, eachOfThreeNodes), Long.MAX_VALUE, STUDENT, EDITOR);
    }

    @Test
    void the_class_takes_at_most_half_of_the_free_memory() {
        List<Room> roomy = List.of(new Room(new Resources(1000, 9000 * MIB), 100, false));
        assertThat(ClassSize.of(roomy, 1700 * MIB, STUDENT, EDITOR)).isEqualTo(2);
    }

    @Test
    void the_class_has_at_most_twelve_students() throws Exception {
        cluster.seats = 500;
        arrive();
        assertThat(cluster.sessions).hasSize(12);
    }

    @Test
    void a_second_click_adds_nobody_during_the_arrival_or_after_it() throws Exception {
        cluster.starts.drainPermits();
        assertThat(students.arrive()).isEmpty();
        cluster.seats = 5;
        assertThat(students.arrive()).isEmpty();
        cluster.starts.release(100);
        Await.until("the class has arrived", () -> !students.isArriving());
        arrive();
        assertThat(cluster.sessions).hasSize(3);
    }

    @Test
    void without_free_memory_nobody_arrives_until_there_is_room() throws Exception {
        cluster.seats = 0;
        assertThat(students.arrive()).map(Message::key).contains("demo.no-memory");
        assertThat(cluster.sessions).isEmpty();
        cluster.seats = 1;
        arrive();
        assertThat(cluster.sessions).hasSize(1);
    }

    @Test
    void a_refused_start_ends_the_arrival_with_its_reason() throws Exception {
        cluster.refusesStarts = true;
        arrive();
        assertThat(students.problem())
                .map(Message::text)
                .contains("could not start a session for student1: all servers are full");
    }

    @Test
    void leaving_stops_only_the_sessions_of_the_class() throws Exception {
        LiveSession adas = new LiveSession("a", DemoUsers.ADA, "n2", true, true);
        cluster.sessions.add(adas);
        arrive();
        assertThat(cluster.sessions).hasSize(4);
        assertThat(students.leave()).isEmpty();
        assertThat(cluster.sessions).containsExactly(adas);
    }

    private void arrive() throws Exception {
        assertThat(students.arrive()).isEmpty();
        Await.until("the class has arrived", () -> !students.isArriving());
    }
}
