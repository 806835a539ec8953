package org.carrel.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private static final int CHANGES = 50;
    /// The number of entries that take as much memory as a file with 50,000 users.
    private static final int ENTRIES = 10_000;
    private static final int ENTRY_BYTES = 1_000;

    /// A users file that is exported every hour would otherwise grow the heap by gigabytes within weeks. This test
    /// creates 500 MB of garbage.
    @Test
    @Tag("slow")
    void fifty_changes_of_a_large_file_do_not_grow_the_heap() throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ProgramJar.flags("SERVER"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Child.class.getName()));
        Process child = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
        List<Integer> mebibytes = output.lines().map(Integer::valueOf).toList();
        assertThat(mebibytes).hasSize(CHANGES);
        assertThat(mebibytes.getLast())
                .as("MiB after each change: %s", mebibytes)
                .isLessThan(mebibytes.getFirst() + 2 * (int) (HeapTrimmer.MIN_GROWTH_BYTES >> 20));
    }

    /// Repeatedly replaces a large list, and prints the committed heap size in MiB each time.
    static final class Child {
        private Child() {}

        static void main() {
            HeapTrimmer spare = new HeapTrimmer();
            List<byte[]> kept = List.of();
            for (int i = 0; i < CHANGES; i++) {
                kept = IntStream.range(0, ENTRIES)
                        .mapToObj(_ -> new byte[ENTRY_BYTES])
                        .toList();
                spare.collectIfDue();
                System.out.println(Runtime.getRuntime().totalMemory() >> 20);
            }
            if (kept.size() != ENTRIES) throw new AssertionError();
        }
    }
}
