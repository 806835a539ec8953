package org.carrel.feature.backup.age;

import java.util.Base64;

/// An entry in the header of an age file that lets one recipient decrypt the file. A stanza consists of the line `->
/// kind arguments` and the wrapped file key.
/// @param body the wrapped file key, which has 32 bytes for all supported stanza kinds
record AgeStanza(String kind, String arguments, byte[] body) {
    static String encodeBase64(byte[] bytes) {
        return Base64.getEncoder().withoutPadding().encodeToString(bytes);
    }

    /// @throws IllegalArgumentException if the text is not canonical, unpadded Base64
    static byte[] decodeBase64(String text) {
        byte[] bytes = Base64.getDecoder().decode(text);
        if (!encodeBase64(bytes).equals(text))
            throw new IllegalArgumentException("the file header contains invalid Base64");
        return bytes;
    }
}
