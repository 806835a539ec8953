package org.carrel.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Installs a small app for anonymous visitors, named "desk", whose page shows its process and home directory.
final class VisitorTestApp {
    private VisitorTestApp() {}

    /// Installs the app.
    /// @param extraSettings additional app settings
    static void install(RunningCarrel carrel, String extraSettings) throws IOException {
        Path app = Files.createDirectory(carrel.apps().resolve("desk"));
        Files.setPosixFilePermissions(app, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path program = Files.copy(Path.of("src/test/resources/apps/desk/serve.pl"), app.resolve("serve.pl"));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rw-r--r--"));
        writeSettings(carrel, extraSettings);
    }

    /// Writes the app's settings file. This method may be called while Carrel is running.
    static void writeSettings(RunningCarrel carrel, String extraSettings) throws IOException {
        Files.writeString(
                carrel.apps().resolve("desk/carrel.yaml"),
                "{title: A desk for everybody, kind: web, command: [perl, serve.pl, \"{socket}\"], visitors: true, memory:"
                        + " 32M, " + extraSettings + "}");
    }
}
