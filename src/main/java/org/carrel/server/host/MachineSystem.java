package org.carrel.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Identifies the operating system precisely enough to tell whether compiled packages are compatible.
/// @param name the distribution, version and architecture, such as `debian 12 amd64`
/// @param codename the name that package repositories use, such as `bookworm` or `rhel9`, or an empty string
public record MachineSystem(String name, String codename) {
    public static MachineSystem ofThisMachine() throws IOException {
        Path file = Path.of("/etc/os-release");
        return of(Files.exists(file) ? Files.readString(file) : "", System.getProperty("os.arch"));
    }

    /// @param release the content of an os-release(5) file
    public static MachineSystem of(String release, String architecture) {
        Map<String, String> fields = new HashMap<>();
        release.lines()
                .map(line -> line.replace("\"", "").split("=", 2))
                .filter(field -> field.length == 2)
                .forEach(field -> fields.put(field[0], field[1]));
        String id = fields.getOrDefault("ID", "linux");
        String version = fields.getOrDefault("VERSION_ID", "");
        String codename = fields.getOrDefault("VERSION_CODENAME", "");
        // RHEL's minor versions are binary compatible.
        if ((id + " " + fields.get("ID_LIKE")).contains("rhel")) {
            version = version.replaceFirst("\\..*", "");
            // Posit Package Manager names versions 7 and 8 after CentOS (r-lib/pkgcache, R/onload.R).
            codename = (version.matches("[78]") ? "centos" : "rhel") + version;
        }
        return new MachineSystem(id + " " + (version.isEmpty() ? codename : version) + " " + architecture, codename);
    }
}
