package org.carrel.launch.root.host;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Gives a tree of files to another owner.
public final class Chown {
    private static final Duration CHOWN_TIMEOUT = Duration.ofDays(1);

    private Chown() {}

    /// Recursively changes the owner of files from `from` to `to`. A user may have linked to other users' files, so
    /// the method skips files of other owners and does not follow symbolic links.
    public static void changeOwner(Path files, FileOwner from, FileOwner to) throws IOException, InterruptedException {
        chown(files, from.uid() + ":" + from.gid(), to.uid() + ":" + to.gid());
        // Files that were moved out of a group folder have another group.
        chown(files, Integer.toString(from.uid()), Integer.toString(to.uid()));
    }

    private static void chown(Path files, String before, String account) throws IOException, InterruptedException {
        List<String> command = List.of(
                "chown", "--recursive", "--no-dereference", "-P", "--from=" + before, account, files.toString());
        int status = ChildProgram.of(command)
                .errors(Redirect.INHERIT)
                .run(CHOWN_TIMEOUT)
                .status();
        if (status != 0)
            throw new IOException("could not change the owner of some of the files in " + files + " to " + account);
    }
}
