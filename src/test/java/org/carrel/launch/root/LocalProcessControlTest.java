package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalProcessControlTest {
    private static final SessionId ID = new SessionId("handshandshandsh");

    @TempDir
    Path temporary;

    /// If a session is stopped right after it starts, the first scan may find only the shim, which is about to
    /// start the program. To reproduce this race, the test's shim waits for a line of input.
    @Test
    void a_program_that_starts_while_its_session_is_cleaned_is_ended_too() throws Exception {
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        ProcessControl processControl = LocalProcessControl.ofOneUid(directories, Cgroups.none());
        ProcessBuilder builder =
                new ProcessBuilder("setsid", "/bin/sh", "-c", "echo here; read word; sleep 600 & echo $!; wait");
        builder.environment().put(ProcessSpec.MARKER, ID.value());
        Process shim = builder.start();
        try (var output = shim.inputReader();
                var input = shim.outputWriter()) {
            assertThat(output.readLine()).isEqualTo("here");
            SessionLeader identity = identity(shim);
            Thread cleaning = Thread.ofPlatform().start(() -> clean(processControl, identity));
            Await.until("only the shim is found", () -> cleaning.getState() == Thread.State.TIMED_WAITING);
            input.write("go\n");
            input.flush();
            long program = Long.parseLong(output.readLine());
            cleaning.join();
            assertThat(Proc.stat(program).filter(stat -> !stat.isDead())).isEmpty();
        } finally {
            shim.destroyForcibly();
        }
    }

    private static SessionLeader identity(Process shim) throws IOException {
        long start = Proc.stat(shim.pid()).orElseThrow().start();
        return new SessionLeader(
                ID, shim.pid(), start, Proc.bootId(), FileOwner.self().uid());
    }

    private static void clean(ProcessControl processControl, SessionLeader identity) {
        try {
            processControl.clean(identity);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
