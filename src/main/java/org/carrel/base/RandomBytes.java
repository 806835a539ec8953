package org.carrel.base;

import java.security.SecureRandom;
import java.util.HexFormat;

/// Generates cryptographically strong random bytes for keys, salts and IDs.
public final class RandomBytes {
    private static final SecureRandom RANDOM = new SecureRandom();

    private RandomBytes() {}

    public static byte[] next(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    /// Returns `count` bytes as twice as many lowercase hexadecimal digits.
    public static String hex(int count) {
        return HexFormat.of().formatHex(next(count));
    }
}
