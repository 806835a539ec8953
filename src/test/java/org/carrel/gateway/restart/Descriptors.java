package org.carrel.gateway.restart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// Inspects the open file descriptors of this process through /proc.
final class Descriptors {
    private Descriptors() {}

    /// Counts the descriptors that refer to the same socket or file, including the given one.
    static int countReferences(int descriptor) throws IOException {
        String what = target(Path.of("/proc/self/fd/" + descriptor));
        try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
            return (int) all.filter(one -> target(one).equals(what)).count();
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }
}
