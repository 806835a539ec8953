package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;

@Needs(Needs.Thing.ROOT)
class UserProgramTest {
    private static final OptionalInt NOBODY = OptionalInt.of(65_534);

    /// Reading a link in `/proc/PID` requires the same IDs as attaching a debugger.
    @Test
    void a_program_in_a_group_folder_is_closed_to_the_users_other_processes() throws Exception {
        List<String> waiting = List.of("sh", "-c", "readlink /proc/self/cwd >/dev/null && printf %10d $$ && read line");
        try (UserProgram worker = UserProgram.start(NOBODY, OptionalInt.of(80_001), waiting, Map.of(), _ -> {})) {
            String pid = new String(worker.output().readNBytes(10), StandardCharsets.UTF_8).strip();
            List<String> reading = List.of("sh", "-c", "readlink -v /proc/" + pid + "/cwd 2>&1");
            try (UserProgram other = UserProgram.start(NOBODY, reading, Map.of(), _ -> {})) {
                assertThat(other.output()).asString(StandardCharsets.UTF_8).contains("Permission denied");
            }
        }
    }
}
