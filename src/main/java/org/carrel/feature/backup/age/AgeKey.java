package org.carrel.feature.backup.age;

import java.util.Locale;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.carrel.base.RandomBytes;

/// An X25519 key pair in the format that `age-keygen` generates. Data that is encrypted for the public key (`age1…`)
/// can be decrypted only with the secret key (`AGE-SECRET-KEY-1…`).
public final class AgeKey {
    static final int BYTES = 32;
    private static final String PUBLIC_PREFIX = "age";
    private static final String SECRET_PREFIX = "age-secret-key-";

    private final byte[] secret;

    private AgeKey(byte[] secret) {
        this.secret = secret;
    }

    public static AgeKey generate() {
        return new AgeKey(RandomBytes.next(BYTES));
    }

    /// Parses the first key in a key file. Lines that start with `#` are comments.
    /// @param text the content of a file written by `age-keygen`
    /// @throws IllegalArgumentException if the text contains no valid key
    public static AgeKey parse(String text) {
        String line = text.lines()
                .map(String::strip)
                .filter(one -> !one.isEmpty() && !one.startsWith("#"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the file contains no key"));
        return new AgeKey(decode(SECRET_PREFIX, line, "a secret key such as AGE-SECRET-KEY-1…"));
    }

    static byte[] publicKey(String text) {
        return decode(PUBLIC_PREFIX, text, "a public key such as age1…");
    }

    private static byte[] decode(String prefix, String text, String expected) {
        try {
            byte[] bytes = Bech32.decode(prefix, text);
            if (bytes.length == BYTES) return bytes;
            throw new IllegalArgumentException("unexpected length: " + bytes.length);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("expected " + expected + " (" + wrong.getMessage() + ")", wrong);
        }
    }

    byte[] publicBytes() {
        byte[] bytes = new byte[BYTES];
        X25519.scalarMultBase(secret, 0, bytes, 0);
        return bytes;
    }

    /// Computes the X25519 shared secret.
    /// @param other the other party's public key
    /// @throws IllegalArgumentException if the public key yields the same shared secret for every secret key
    byte[] sharedSecret(byte[] other) {
        byte[] shared = new byte[BYTES];
        if (!X25519.calculateAgreement(secret, 0, other, 0, shared, 0))
            throw new IllegalArgumentException("invalid key");
        return shared;
    }

    /// Returns the public key as text, which is safe to publish.
    public String publicText() {
        return Bech32.encode(PUBLIC_PREFIX, publicBytes());
    }

    public String secretText() {
        return Bech32.encode(SECRET_PREFIX, secret).toUpperCase(Locale.ROOT);
    }
}
