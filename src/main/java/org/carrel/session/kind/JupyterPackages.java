package org.carrel.session.kind;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Detects the package versions of a `jupyter-lab` installation from the names of its `NAME-VERSION.dist-info`
/// directories. This avoids running Python, which would take a second.
final class JupyterPackages {
    private static final Version LAB_ON_JUPYTER_SERVER = new Version(3, 0);
    /// The first jupyter-server version that supports Unix sockets, according to its changelog. JupyterLab 3.0 was
    /// released earlier, so checking JupyterLab's version alone is not enough.
    private static final Version SERVER_WITH_SOCKETS = new Version(1, 9);
    private static final Pattern INTERPRETER = Pattern.compile("#! ?(/\\S+)/bin/python\\S*");
    private static final int MAX_LINE_BYTES = 256;

    private JupyterPackages() {}

    private record Version(int major, int minor) implements Comparable<Version> {
        private static final Comparator<Version> ORDER =
                Comparator.comparingInt(Version::major).thenComparingInt(Version::minor);

        @Override
        public int compareTo(Version other) {
            return ORDER.compare(this, other);
        }
    }

    /// Returns whether this JupyterLab can listen on a Unix socket, or false if that cannot be determined.
    static boolean supportsUnixSockets(Path lab) {
        List<Path> prefixes = prefixes(lab);
        return isAtLeast(LAB_ON_JUPYTER_SERVER, "jupyterlab", prefixes)
                && isAtLeast(SERVER_WITH_SOCKETS, "jupyter_server", prefixes);
    }

    private static boolean isAtLeast(Version wanted, String name, List<Path> prefixes) {
        return prefixes.stream()
                .flatMap(prefix -> installed(name, prefix).stream())
                .findFirst()
                .filter(found -> found.compareTo(wanted) >= 0)
                .isPresent();
    }

    /// Returns the installation prefixes of the program and of its interpreter. A program in `/usr/local` may use
    /// packages from `/usr`.
    static List<Path> prefixes(Path program) {
        List<Path> prefixes = new ArrayList<>();
        try (InputStream bytes = Files.newInputStream(program)) {
            prefixes.add(program.toRealPath().resolve("../..").normalize());
            Matcher interpreter =
                    INTERPRETER.matcher(new String(bytes.readNBytes(MAX_LINE_BYTES), StandardCharsets.UTF_8));
            if (interpreter.lookingAt()) prefixes.add(Path.of(interpreter.group(1)));
        } catch (IOException unreadable) {
            // The versions of an unreadable program remain unknown.
        }
        return prefixes;
    }

    /// Returns the newest version of the Python package under the prefix. There can be several versions, because an
    /// older Python may have left its packages behind.
    private static Optional<Version> installed(String name, Path prefix) {
        Pattern named = Pattern.compile(Pattern.quote(name) + "-(\\d{1,6})\\.(\\d{1,6})\\D.*");
        return entries(prefix.resolve("lib"), "python3*").stream()
                .flatMap(python -> Stream.of("site-packages", "dist-packages").map(python::resolve))
                .flatMap(packages -> entries(packages, name + "-*.{dist,egg}-info").stream())
                .map(info -> named.matcher(info.getFileName().toString()))
                .filter(Matcher::matches)
                .map(version -> new Version(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2))))
                .max(Comparator.naturalOrder());
    }

    private static List<Path> entries(Path directory, String glob) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            List<Path> all = new ArrayList<>();
            found.forEach(all::add);
            return all;
        } catch (IOException | DirectoryIteratorException absent) {
            return List.of();
        }
    }
}
