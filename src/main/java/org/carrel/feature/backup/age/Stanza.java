package org.carrel.feature.backup.age;

import java.util.Base64;

/// One way to open a file, as its head says it: `-> kind arguments`, and the file's key, wrapped.
/// @param body 32 bytes for the kinds known here
record Stanza(String kind, String arguments, byte[] body) {
    static String text(byte[] bytes) {
        return Base64.getEncoder().withoutPadding().encodeToString(bytes);
    }

    /// @throws IllegalArgumentException when it is no such text
    static byte[] bytes(String text) {
        byte[] bytes = Base64.getDecoder().decode(text);
        if (!text(bytes).equals(text)) throw new IllegalArgumentException("the file header contains invalid Base64");
        return bytes;
    }
}
