package org.carrel.launch.process;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What a system user has left on the machine outside its sessions' own directories: processes that have escaped them,
/// and what lies where all may write. Removed before its uid may be somebody else's.
final class UserLeftovers {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String REMOVE = """
            kill -9 -1 2>/dev/null
            for d in /tmp /var/tmp /dev/shm; do
              [ -d "$d" ] || continue
              find "$d" -xdev -mindepth 1 -maxdepth 1 -user "$1" -exec rm -rf {} + && continue
              # find also fails when another user's file vanishes, so check what is left.
              [ $? -eq 1 ] && [ -r "$d" ] && [ -z "$(find "$d" -xdev -mindepth 1 -maxdepth 1 -user "$1")" ] || exit 1
            done
            """;

    private UserLeftovers() {}

    /// With that user's own rights, so that it can do no harm to anybody else.
    static void remove(int uid) throws IOException {
        if (!Uids.isOurs(uid))
            throw new IOException("uid " + uid + " is not one of the uids that Carrel uses for sessions");
        List<String> command = new ArrayList<>(Spawn.dropTo(uid));
        command.addAll(List.of("/bin/sh", "-c", REMOVE, "carrel-traces", Integer.toString(uid)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .directory(new File("/"));
        builder.environment().clear();
        builder.environment().put("PATH", Spawn.PATH);
        Process process = builder.start();
        try {
            if (!process.waitFor(PATIENCE)) {
                process.destroyForcibly();
                throw new IOException("removing the temporary files of uid " + uid + " timed out");
            }
            if (process.exitValue() != 0)
                throw new IOException("could not remove the temporary files of uid " + uid + "; check /tmp");
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while removing the temporary files of uid " + uid, e);
        }
    }
}
