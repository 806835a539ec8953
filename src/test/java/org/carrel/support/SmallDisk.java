package org.carrel.support;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// A small tmpfs file system. A test that opens one needs the same privileges as `@Needs(NAMESPACES)`.
public record SmallDisk(Path at, int megabytes, int maxFiles) implements AutoCloseable {
    public SmallDisk(Path at, int megabytes) {
        this(at, megabytes, 2_000);
    }

    public SmallDisk(Path at) {
        this(at, 4);
    }

    public SmallDisk {
        try {
            Files.createDirectories(at);
            int status = run(
                    "mount",
                    "-t",
                    "tmpfs",
                    "-o",
                    "mode=0711,nr_inodes=" + maxFiles + ",size=" + megabytes + "m",
                    "carrel-test",
                    at.toString());
            if (status != 0) throw new IOException("not mounted: " + at);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// Writes a file until the disk is full.
    public void fill() throws IOException {
        byte[] page = new byte[4096];
        try (OutputStream out = Files.newOutputStream(at.resolve("filler"))) {
            while (true) out.write(page);
        } catch (IOException full) {
            if (!String.valueOf(full.getMessage()).contains("No space left")) throw full;
        }
    }

    /// Creates empty files until no inodes are left, although there is still free space.
    public void useUpInodes() throws IOException {
        Path files = Files.createDirectory(at.resolve("files"));
        try {
            for (int i = 0; true; i++) Files.createFile(files.resolve(Integer.toString(i)));
        } catch (FileSystemException full) {
            if (!String.valueOf(full.getMessage()).contains("No space left")) throw full;
        }
    }

    public void freeInodes() throws IOException {
        try (Stream<Path> files = Files.walk(at.resolve("files"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    /// Makes the disk read-only for files that are opened from now on, as after a disk error.
    public void readOnly() throws IOException {
        // Prepare the read-only mount at another path, because a remount fails while files are open for writing.
        Path aside = Files.createDirectories(at.resolveSibling(at.getFileName() + "-read-only"));
        boolean done = run("mount", "--bind", at.toString(), aside.toString()) == 0
                && run("mount", "-o", "remount,bind,ro", aside.toString()) == 0
                && run("mount", "--bind", aside.toString(), at.toString()) == 0
                && run("umount", aside.toString()) == 0;
        if (!done) throw new IOException("not read-only: " + at);
    }

    public void writable() throws IOException {
        if (run("umount", "-l", at.toString()) != 0) throw new IOException("still read-only: " + at);
    }

    public void free() throws IOException {
        Files.delete(at.resolve("filler"));
    }

    @Override
    public void close() throws IOException {
        // Unmount lazily, because a process that is exiting may still be using the disk.
        if (run("umount", "-l", at.toString()) != 0) throw new IOException("not unmounted: " + at);
    }

    private static int run(String... command) throws IOException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
