package org.carrel.server.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.carrel.base.file.AtomicFile;

/// One file that starts Carrel with the machine. One that somebody else wrote stays unless it is forced away.
/// @param path  where it lies
/// @param modes as `rwxr-xr-x`
record ServiceFile(Path path, String modes) {
    private static final long LONGEST = 64 * 1024;

    enum Outcome {
        WRITTEN,
        REPLACED,
        AS_IT_WAS,
        REMOVED,
        NOT_THERE
    }

    /// @param really else it is only said what would be done
    /// @throws IOException with the next step, when somebody else's is there
    Outcome write(String text, boolean force, boolean really) throws IOException {
        boolean there = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
        if (there && !force && !isOurs()) throw foreign("overwrite");
        if (there && isOurs() && read().equals(text)) return Outcome.AS_IT_WAS;
        if (really) put(text);
        return there ? Outcome.REPLACED : Outcome.WRITTEN;
    }

    Outcome remove(boolean force, boolean really) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) return Outcome.NOT_THERE;
        if (!force && !isOurs()) throw foreign("remove");
        if (really) Files.delete(path);
        return Outcome.REMOVED;
    }

    /// A link is not: a masked unit is a link to /dev/null.
    private boolean isOurs() throws IOException {
        return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && Files.size(path) <= LONGEST
                && read().contains(ServiceUnit.MARK);
    }

    private String read() throws IOException {
        return new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1);
    }

    private void put(String text) throws IOException {
        Files.createDirectories(path.getParent());
        AtomicFile.replace(path, text.getBytes(StandardCharsets.US_ASCII), modes);
    }

    private IOException foreign(String what) {
        return new IOException(path + " was not created by `carrel service install` and was left"
                + " unchanged; review the file, then use --force to " + what + " it");
    }
}
