package org.carrel.launch.root.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;

/// Builds the command for one of the starter's Perl scripts. The script is an argument, so any user can run it.
public final class PerlScript {
    private PerlScript() {}

    public static List<String> command(String name, Object... arguments) throws IOException {
        try (InputStream script = PerlScript.class.getResourceAsStream("/launch/root/" + name)) {
            if (script == null) throw new IOException(name + " is missing from this Carrel installation");
            return Stream.concat(
                            Stream.of("perl", "-e", new String(script.readAllBytes(), UTF_8)),
                            Stream.of(arguments).map(Object::toString))
                    .toList();
        }
    }
}
