package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.child.ChildProgram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes a user's files with that user's privileges, because the user could otherwise trick root into deleting other
/// files.
/// @param separateUids whether each user has a separate uid
public record UserFileDeleter(boolean separateUids) {
    private static final Logger log = LoggerFactory.getLogger(UserFileDeleter.class);
    private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(60);

    /// Deletes the directory's contents, but not the directory itself. Does nothing if the directory does not
    /// exist.
    public void deleteContents(Path directory, int uid) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return;
        List<String> command = new ArrayList<>();
        if (separateUids) command.addAll(Setpriv.dropTo(uid));
        command.addAll(List.of(
                "/bin/sh",
                "-c",
                "find \"$1\" -xdev -mindepth 1 -delete 2>/dev/null && exit 0; chmod -R u+rwx \"$1\"; exec find \"$1\" -xdev -mindepth 1 -delete",
                "carrel-empty",
                directory.toString()));
        int status = ChildProgram.isolated(command)
                .named("deleting the contents of " + directory)
                .runAsIo(DELETE_TIMEOUT)
                .status();
        if (status != 0) log.warn("could not delete directory contents path={} status={}", directory, status);
    }
}
