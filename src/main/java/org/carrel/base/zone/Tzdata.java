package org.carrel.base.zone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decides whether to use the system's `tzdata`. `SystemZoneRules` cannot do that itself, because initializing its
/// superclass makes Java choose the provider.
public final class Tzdata {
    static final String INDEX = "tzdata.zi";
    private static final int HEADER_BYTES = 20;

    private Tzdata() {}

    /// Must run before anything uses a time zone, because Java chooses its provider once.
    public static void useIfNewer() {
        if (isNewerThanJava(directory()))
            System.getProperties()
                    .putIfAbsent("java.time.zone.DefaultZoneRulesProvider", SystemZoneRules.class.getName());
    }

    static boolean isNewerThanJava(Path directory) {
        try {
            Path java = Path.of(System.getProperty("java.home"), "lib", "tzdb.dat");
            return version(directory.resolve(INDEX)).compareTo(version(java)) > 0;
        } catch (IOException unknownVersion) {
            return false;
        }
    }

    /// The C library reads the same variable.
    static Path directory() {
        String chosen = System.getenv("TZDIR");
        return Path.of(chosen == null || chosen.isEmpty() ? "/usr/share/zoneinfo" : chosen);
    }

    /// Both the system's index and Java's database have a version such as `2026a` in their first bytes.
    private static String version(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            Matcher version =
                    Pattern.compile("\\d{4}[a-z]").matcher(new String(in.readNBytes(HEADER_BYTES), ISO_8859_1));
            if (!version.find()) throw new IOException(file + " has no version");
            return version.group();
        }
    }
}
