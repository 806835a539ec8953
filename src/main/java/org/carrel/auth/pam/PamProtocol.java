package org.carrel.auth.pam;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/// Encodes the messages between Carrel and the PAM helper process. Each message is one line of space-separated fields.
/// The fields are encoded in Base64, so that a name or password cannot contain a separator.
public final class PamProtocol {
    private static final String SEPARATOR = " ";

    private PamProtocol() {}

    public static String encode(List<String> fields) {
        return fields.stream()
                        .map(field -> Base64.getEncoder().encodeToString(field.getBytes(StandardCharsets.UTF_8)))
                        .collect(Collectors.joining(SEPARATOR))
                + "\n";
    }

    /// @throws IllegalArgumentException if the line is malformed
    public static List<String> decode(String line) {
        return Arrays.stream(line.split(SEPARATOR, -1))
                .map(field -> new String(Base64.getDecoder().decode(field), StandardCharsets.UTF_8))
                .toList();
    }
}
