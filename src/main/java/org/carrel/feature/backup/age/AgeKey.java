package org.carrel.feature.backup.age;

import java.security.SecureRandom;
import java.util.Locale;
import org.bouncycastle.math.ec.rfc7748.X25519;

/// A pair of keys: what was encrypted for the public one, `age1…`, only the secret one opens, `AGE-SECRET-KEY-1…`. The
/// same as `age-keygen` makes.
public final class AgeKey {
    static final int BYTES = 32;
    private static final String PUBLIC = "age";
    private static final String SECRET = "age-secret-key-";

    private final byte[] secret;

    private AgeKey(byte[] secret) {
        this.secret = secret;
    }

    public static AgeKey make() {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        return new AgeKey(random);
    }

    /// @param text of a file that `age-keygen` wrote: comments begin with `#`, the first key counts
    /// @throws IllegalArgumentException when there is none
    public static AgeKey parse(String text) {
        String line = text.lines()
                .map(String::strip)
                .filter(one -> !one.isEmpty() && !one.startsWith("#"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the file contains no key"));
        return new AgeKey(bytes(SECRET, line, "a secret key such as AGE-SECRET-KEY-1…"));
    }

    static byte[] publicKey(String text) {
        return bytes(PUBLIC, text, "a public key such as age1…");
    }

    private static byte[] bytes(String kind, String text, String wanted) {
        try {
            byte[] bytes = Bech32.decode(kind, text);
            if (bytes.length == BYTES) return bytes;
            throw new IllegalArgumentException("unexpected length: " + bytes.length);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("expected " + wanted + " (" + wrong.getMessage() + ")", wrong);
        }
    }

    byte[] publicBytes() {
        byte[] bytes = new byte[BYTES];
        X25519.scalarMultBase(secret, 0, bytes, 0);
        return bytes;
    }

    /// @param other a public key
    /// @throws IllegalArgumentException for a key that gives the same secret with every other
    byte[] shared(byte[] other) {
        byte[] shared = new byte[BYTES];
        if (!X25519.calculateAgreement(secret, 0, other, 0, shared, 0))
            throw new IllegalArgumentException("invalid key");
        return shared;
    }

    /// for everybody to see
    public String publicText() {
        return Bech32.encode(PUBLIC, publicBytes());
    }

    public String secretText() {
        return Bech32.encode(SECRET, secret).toUpperCase(Locale.ROOT);
    }
}
