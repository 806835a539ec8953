package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.base.child.ChildProgram;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;

@Needs(Needs.Thing.ROOT)
class UserProgramTest {
    private static final OptionalInt NOBODY = OptionalInt.of(65_534);

    /// A process that leads a new session has no controlling terminal.
    @Test
    void a_program_leaves_the_terminal_of_the_command_that_starts_it() throws Exception {
        List<String> command = new ArrayList<>(Setpriv.dropTo(NOBODY.getAsInt(), OptionalInt.empty(), true));
        command.addAll(List.of("cut", "-d", " ", "-f", "1,6", "/proc/self/stat"));
        ChildProgram.Result pidAndSession = ChildProgram.isolated(command).run(Duration.ofSeconds(20));
        assertThat(pidAndSession.output()).matches("([0-9]+) \\1\n");
    }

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
