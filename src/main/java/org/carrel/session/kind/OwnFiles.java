package org.carrel.session.kind;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Files of this program's own that are put into sessions' directories.
final class OwnFiles {
    private OwnFiles() {}

    /// @param place a directory of the program's resources, from `/` to `/`
    /// @return texts by name
    static Map<String, String> read(String place, List<String> names) {
        Map<String, String> files = new LinkedHashMap<>();
        for (String name : names) {
            try (InputStream in = OwnFiles.class.getResourceAsStream(place + name)) {
                if (in == null)
                    throw new IllegalStateException(
                            "a resource is missing from this Carrel installation: " + place + name);
                files.put(name, new String(in.readAllBytes(), StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Map.copyOf(files);
    }
}
