package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SpareMemoryTest {
    private static final int CHANGES = 50;
    /// what a file with 50,000 users is in memory
    private static final int ENTRIES = 10_000;
    private static final int ENTRY_BYTES = 1_000;

    /// A list of people that is exported every hour would take gigabytes within weeks: that much is 500 MB of garbage.
    @Test
    @Tag("slow")
    void fifty_changes_of_a_large_file_leave_the_heap_where_it_was() throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ProgramJar.flags("SERVER"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Child.class.getName()));
        Process child = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(said).isZero();
        List<Integer> mebibytes = said.lines().map(Integer::valueOf).toList();
        assertThat(mebibytes).hasSize(CHANGES);
        assertThat(mebibytes.getLast())
                .as("MiB after each change: %s", mebibytes)
                .isLessThan(mebibytes.getFirst() + 2 * (int) (SpareMemory.WORTH >> 20));
    }

    /// Keeps one list after the other, and says what the heap takes of the machine.
    static final class Child {
        private Child() {}

        static void main() {
            SpareMemory spare = new SpareMemory();
            List<byte[]> kept = List.of();
            for (int i = 0; i < CHANGES; i++) {
                kept = IntStream.range(0, ENTRIES)
                        .mapToObj(_ -> new byte[ENTRY_BYTES])
                        .toList();
                spare.look();
                System.out.println(Runtime.getRuntime().totalMemory() >> 20);
            }
            if (kept.size() != ENTRIES) throw new AssertionError();
        }
    }
}
