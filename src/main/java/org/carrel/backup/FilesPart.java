package org.carrel.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Files and directories under their absolute names, as a tar archive. What is replaced as a whole is in it as it was
/// before or after, what grows is in it up to its length of the moment.
/// @param paths absolute; those that don't exist are passed over. What lies below another one is in it once
/// @param left  of files and directories below them: those that are left out
public record FilesPart(List<Path> paths, Predicate<Path> left) implements Part {
    public FilesPart {
        paths = List.copyOf(paths);
    }

    @Override
    public List<String> write(OutputStream to) throws IOException {
        OutputStream buffered = new BufferedOutputStream(to, 64 << 10);
        Writing writing = new Writing(new TarOutput(buffered), new HashSet<>(), new ArrayList<>());
        // what an administrator names may be a link: its file is what counts
        for (Path path : paths) if (Files.exists(path)) writing.add(path, true);
        writing.tar.end();
        buffered.flush();
        return writing.missing;
    }

    private final class Writing {
        private final TarOutput tar;
        private final Set<Path> written;
        private final List<String> missing;

        Writing(TarOutput tar, Set<Path> written, List<String> missing) {
            this.tar = tar;
            this.written = written;
            this.missing = missing;
        }

        void add(Path path, boolean links) throws IOException {
            if (left.test(path) || !written.add(path)) return;
            if (!links && Files.isSymbolicLink(path)) tar.add(TarEntry.of(path, TarEntry.Type.LINK, false));
            else if (Files.isDirectory(path)) directory(path, links);
            else if (Files.isRegularFile(path)) file(path, links);
        }

        private void directory(Path directory, boolean links) throws IOException {
            List<Path> below = new ArrayList<>();
            try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
                all.forEach(below::add);
            } catch (FileSystemException unreadable) {
                missing(directory, unreadable);
                return;
            }
            tar.add(TarEntry.of(directory, TarEntry.Type.DIRECTORY, links));
            for (Path path : below.stream().sorted().toList()) add(path, false);
        }

        /// Its size is that of the file that was opened, which may have been replaced meanwhile.
        private void file(Path file, boolean links) throws IOException {
            Set<OpenOption> how = links
                    ? Set.of(StandardOpenOption.READ)
                    : Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
            try (SeekableByteChannel opened = Files.newByteChannel(file, how)) {
                TarEntry entry = TarEntry.of(file, TarEntry.Type.FILE, links).withSize(opened.size());
                if (!tar.add(entry, Channels.newInputStream(opened)) && missing.size() < MISSING_MOST)
                    missing.add(file + " was truncated while it was being backed up");
            } catch (NoSuchFileException gone) {
                // before anything of it was written
            } catch (FileSystemException unreadable) {
                missing(file, unreadable);
            }
        }

        private void missing(Path path, FileSystemException why) {
            if (missing.size() < MISSING_MOST)
                missing.add(path + " is not readable by the user that Carrel runs as ("
                        + why.getClass().getSimpleName() + "); change its owner or permissions");
        }
    }
}
