package org.carrel.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Pattern;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;

/// Generates, hashes and compares random secrets.
final class Secrets {
    private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

    private static final Pattern FORMAT = Pattern.compile("[A-Za-z0-9_-]{43}");

    private Secrets() {}

    /// Returns whether the text has the format of a generated secret or a digest.
    static boolean isWellFormed(String text) {
        return FORMAT.matcher(text).matches();
    }

    /// Returns 256 random bits, encoded as 43 Base64url characters.
    static String random() {
        return BASE64.encodeToString(RandomBytes.next(32));
    }

    /// Returns the SHA-256 digest as 43 Base64url characters. This is safe for secrets of 256 random bits, but must
    /// never be used for passwords.
    static String digest(String secret) {
        return BASE64.encodeToString(Digests.sha256(secret));
    }

    /// Compares two strings in constant time, so that the timing reveals only their lengths.
    static boolean constantTimeEquals(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }
}
