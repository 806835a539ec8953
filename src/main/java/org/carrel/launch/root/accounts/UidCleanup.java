package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.child.ChildProgram;

/// Prepares a uid for reuse. The cleanup kills the uid's remaining processes, and deletes the uid's files in
/// world-writable directories such as `/tmp`.
public final class UidCleanup {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String REMOVE_SCRIPT = """
            kill -9 -1 2>/dev/null
            for d in /tmp /var/tmp /dev/shm; do
              [ -d "$d" ] || continue
              find "$d" -xdev -mindepth 1 -maxdepth 1 -user "$1" -exec rm -rf {} + && continue
              # find also fails when another user's file vanishes, so check what is left.
              [ $? -eq 1 ] && [ -r "$d" ] && [ -z "$(find "$d" -xdev -mindepth 1 -maxdepth 1 -user "$1")" ] || exit 1
            done
            """;

    private UidCleanup() {}

    /// Runs the cleanup with the uid's own privileges, so that it cannot harm other users.
    public static void remove(int uid) throws IOException {
        if (!Uids.isInCarrelRange(uid))
            throw new IOException("uid " + uid + " is not one of the uids that Carrel uses for sessions");
        List<String> command = new ArrayList<>(Setpriv.dropTo(uid));
        command.addAll(List.of("/bin/sh", "-c", REMOVE_SCRIPT, "carrel-traces", Integer.toString(uid)));
        int status = ChildProgram.isolated(command)
                .named("removing the temporary files of uid " + uid)
                .runAsIo(TIMEOUT)
                .status();
        if (status != 0) throw new IOException("could not remove the temporary files of uid " + uid + "; check /tmp");
    }
}
