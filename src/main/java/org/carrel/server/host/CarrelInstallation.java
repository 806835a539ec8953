package org.carrel.server.host;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.WriteFault;

/// Locates Carrel's installation, and builds the commands that start parts of Carrel as separate processes.
public final class CarrelInstallation {
    private CarrelInstallation() {}

    /// Returns the JAR file or class directory that contains Carrel's code.
    static Path codeLocation() {
        try {
            return Path.of(CarrelInstallation.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException("could not determine where Carrel is installed", impossible);
        }
    }

    /// Returns the directory that contains `demo/` and `carrel`, or empty if the code was moved out of that
    /// directory.
    public static Optional<Path> home() {
        for (Path directory = codeLocation().getParent(); directory != null; directory = directory.getParent())
            if (Files.isDirectory(directory.resolve("demo/apps"))) return Optional.of(directory);
        return Optional.empty();
    }

    /// The name of the main class. A class literal would make this package depend on the entry point.
    public static final String MAIN = "org.carrel.main.Main";

    public static Path java() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    /// Returns the command that starts another Carrel process. If there is a launcher script, the command runs that
    /// script. Otherwise, the command uses this process's `java` executable and class path.
    public static List<String> command() {
        String script = System.getProperty("carrel.program");
        if (script != null) return List.of(script);
        List<String> command = new ArrayList<>(List.of(
                java().toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseCompactObjectHeaders"));
        String cache = System.getProperty("carrel.aot");
        if (cache != null)
            command.addAll(
                    List.of("-XX:AOTCache=" + cache, "-Dcarrel.aot=" + cache, "-Xlog:aot*=off", "-Xlog:cds*=off"));
        String starters = System.getProperty("carrel.starter.aot");
        if (starters != null) command.add("-Dcarrel.starter.aot=" + starters);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
        return command;
    }

    /// Returns a command with which any system user can start the built-in `Hello` app. This method copies the
    /// app's classes, because sessions may be unable to read Carrel's installation directory.
    /// @param readable the directory that receives the classes; all users must be able to access it
    public static List<String> helloCommand(Path readable) throws IOException {
        Path copy = readable.resolve("hello");
        copy(
                List.of(
                        "org/carrel/tools/hello/Hello.class",
                        "org/carrel/tools/hello/HelloConnection.class",
                        "org/carrel/tools/hello/HelloConnection$ChannelOutput.class",
                        "tools/hello/index.html"),
                copy);
        return List.of(
                java().toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx48m",
                "-Xss512k",
                "-cp",
                copy.toString(),
                "org.carrel.tools.hello.Hello");
    }

    /// Replaces the file atomically, because running sessions may be reading it.
    private static void writeIfChanged(byte[] content, Path to) throws IOException {
        if (Files.exists(to) && Arrays.equals(Files.readAllBytes(to), content)) return;
        AtomicFile.replace(to, content, "rw-r--r--");
    }

    private static void copy(List<String> resources, Path into) throws IOException {
        for (String name : resources) {
            Path to = into.resolve(name);
            for (Path made = to.getParent();
                    made != null && made.startsWith(into.getParent());
                    made = made.getParent()) {
                Files.createDirectories(made);
                WriteFault.ensurePermissions(made, "rwxr-xr-x");
            }
            try (var in = CarrelInstallation.class.getResourceAsStream("/" + name)) {
                if (in == null) throw new IOException(name + " is missing from the Carrel installation");
                writeIfChanged(in.readAllBytes(), to);
            }
        }
    }
}
