package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.root.host.ProcStat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionMemoryCacheTest {
    private static final SessionId SESSION = SessionId.of(new byte[10]);
    private static final List<ProcStat> IDLE = process(100, 50);

    private long reads;
    private long nanos;
    /// Each result is the number of reads so far.
    private final SessionMemoryCache memory = new SessionMemoryCache(_ -> ++reads, () -> nanos);

    @BeforeEach
    void measureOnce() {
        memory.bytesOf(SESSION, IDLE);
    }

    @Test
    void an_idle_session_is_measured_once_a_minute() {
        nanos += SessionMemoryCache.MAX_AGE.toNanos() - 1;
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(1);
        nanos++;
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(2);
    }

    @Test
    void a_page_fault_or_a_released_page_causes_a_new_measurement() {
        assertThat(memory.bytesOf(SESSION, process(101, 50))).isEqualTo(2);
        assertThat(memory.bytesOf(SESSION, process(101, 49))).isEqualTo(3);
    }

    @Test
    void the_start_or_end_of_another_session_causes_a_new_measurement() {
        SessionId other = SessionId.of(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
        memory.bytesOf(other, List.of());
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(2);
        memory.forget(other);
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(3);
    }

    @Test
    void among_many_sessions_only_several_starts_cause_a_new_measurement() {
        for (int i = 1; i < 2 * SessionMemoryCache.READINGS_PER_CHANGE; i++) start(i);
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(2);
        start(101);
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(2);
        start(102);
        start(103);
        assertThat(memory.bytesOf(SESSION, IDLE)).isEqualTo(3);
    }

    private void start(int number) {
        byte[] id = new byte[10];
        id[0] = (byte) number;
        memory.bytesOf(SessionId.of(id), List.of());
    }

    private static List<ProcStat> process(int faults, int resident) {
        String line =
                "7 (R) S 1 7 7 0 -1 4194304 %d 0 0 0 3 1 0 0 20 0 1 0 4711 5992448 %d 0".formatted(faults, resident);
        return List.of(ProcStat.parse(7, line).orElseThrow());
    }
}
