package org.carrel.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// A mount that blocks all access, like the mount of an unreachable file server. The mount is a FUSE file system whose
/// server never reads its requests. Closing it restores the ordinary directory. Tests that use this class require
/// `@Needs(FUSE)`.
public record HungDisk(Path at, Process server) implements AutoCloseable {
    private static final String MOUNT = """
            exec 3<>/dev/fuse
            mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other carrel-test "$1" && echo hangs
            exec sleep 1000
            """;

    public static HungDisk at(Path directory) throws IOException {
        Process server = new ProcessBuilder("/bin/sh", "-c", MOUNT, "carrel-hung-disk", directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        BufferedReader output =
                new BufferedReader(new InputStreamReader(server.getInputStream(), StandardCharsets.UTF_8));
        if (!"hangs".equals(output.readLine())) throw new IOException("not mounted: " + directory);
        return new HungDisk(directory, server);
    }

    @Override
    public void close() throws IOException {
        try {
            int status = new ProcessBuilder("umount", "-l", at.toString())
                    .inheritIO()
                    .start()
                    .waitFor();
            server.destroyForcibly().waitFor();
            if (status != 0) throw new IOException("not unmounted: " + at);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
