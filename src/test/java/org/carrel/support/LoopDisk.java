package org.carrel.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small ext4 file system that can be unmounted and can lose power. Tests that use it require `@Needs(LOOP_DEVICE)`.
public final class LoopDisk implements AutoCloseable {
    private final Path at;

    public LoopDisk(Path at) throws IOException {
        this.at = Files.createDirectories(at);
        run("truncate -s 16M \"$1.img\" && /sbin/mkfs.ext4 -q \"$1.img\"");
        mount();
    }

    public void mount() throws IOException {
        run("mount -o loop \"$1.img\" \"$1\"");
    }

    public void unmount() throws IOException {
        run("umount -l \"$1\"");
    }

    /// Discards everything that has not reached the disk. Unmounting flushes, so the image is copied first.
    public void cutPower() throws IOException {
        run("cp \"$1.img\" \"$1.cut\" && umount -l \"$1\" && mv \"$1.cut\" \"$1.img\"");
        mount();
    }

    @Override
    public void close() throws IOException {
        run("! mountpoint -q \"$1\" || umount -l \"$1\"");
    }

    private void run(String script) throws IOException {
        Process shell = new ProcessBuilder("/bin/sh", "-c", script, "carrel-loop-disk", at.toString())
                .redirectErrorStream(true)
                .start();
        String output = shell.inputReader().readAllAsString();
        if (shell.onExit().join().exitValue() != 0) throw new IOException(script + ": " + output);
    }
}
