package org.carrel.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small ext4 file system that can be unmounted and can lose power. Tests that use it require `@Needs(LOOP_DEVICE)`.
public final class LoopDisk implements AutoCloseable {
    private final Path at;

    public LoopDisk(Path at) throws IOException {
        this(at, 16);
    }

    public LoopDisk(Path at, int megabytes) throws IOException {
        this(at, megabytes, 0);
    }

    public LoopDisk(Path at, int megabytes, int percentForRoot) throws IOException {
        this.at = Files.createDirectories(at);
        run("truncate -s " + megabytes + "M \"$1.img\" && /sbin/mkfs.ext4 -q -m " + percentForRoot + " \"$1.img\"");
        mount();
    }

    public Path at() {
        return at;
    }

    /// Uses up all free space. Flushing releases blocks that ext4 had reserved, so they are filled in a second pass.
    public void fill() throws IOException {
        run("""
                mountpoint -q "$1" && cd "$1" || exit
                fallocate -l $(($(df -B1 --output=avail . | tail -1) - 4000000)) filler
                cat /dev/zero >>filler; sync -f .; ! cat /dev/zero >>filler""");
    }

    public void free() throws IOException {
        run("rm \"$1/filler\" && sync -f \"$1\"");
    }

    public void mount() throws IOException {
        run("mount -o loop \"$1.img\" \"$1\"");
    }

    public void unmount() throws IOException {
        run("umount -l \"$1\"");
    }

    /// Discards everything that has not reached the disk. EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH stops all
    /// writes at one instant. The image is copied, because another mount namespace may keep the old one mounted.
    public void cutPower() throws IOException {
        run("""
                mountpoint -q "$1" &&
                perl -e 'open(D, "<", shift) && ioctl(D, 0x8004587d, $flags = pack("L", 2)) or die $!' "$1"
                """);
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
