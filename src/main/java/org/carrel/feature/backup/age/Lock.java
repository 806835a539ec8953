package org.carrel.feature.backup.age;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import org.bouncycastle.crypto.generators.SCrypt;

/// What a new file is locked with: its own key is wrapped so that only who has the secret gets at it.
public sealed interface Lock {
    /// 128 MiB of memory for each guess; age reads up to 22
    int SCRYPT_LOG_N = 17;

    String X25519_INFO = "age-encryption.org/v1/X25519";
    String SCRYPT_LABEL = "age-encryption.org/v1/scrypt";

    Stanza wrap(byte[] fileKey);

    /// Whoever writes with it can't read what was written.
    /// @param recipient a public key, `age1…`
    /// @throws IllegalArgumentException saying what is wrong with it
    static Lock of(String recipient) {
        return new PublicKey(AgeKey.publicKey(recipient));
    }

    static Lock ofPassphrase(char[] passphrase) {
        return new Passphrase(passphrase.clone());
    }

    record PublicKey(byte[] key) implements Lock {
        @Override
        public Stanza wrap(byte[] fileKey) {
            AgeKey once = AgeKey.make();
            byte[] share = once.publicBytes();
            byte[] wrapping = Ciphers.derive(once.shared(key), Ciphers.both(share, key), X25519_INFO);
            return new Stanza("X25519", Stanza.text(share), Ciphers.wrap(wrapping, fileKey));
        }
    }

    record Passphrase(char[] words) implements Lock {
        @Override
        public Stanza wrap(byte[] fileKey) {
            byte[] salt = new byte[16];
            new SecureRandom().nextBytes(salt);
            return new Stanza(
                    "scrypt",
                    Stanza.text(salt) + " " + SCRYPT_LOG_N,
                    Ciphers.wrap(stretched(words, salt, SCRYPT_LOG_N), fileKey));
        }
    }

    static byte[] stretched(char[] passphrase, byte[] salt, int logN) {
        return SCrypt.generate(
                new String(passphrase).getBytes(StandardCharsets.UTF_8),
                Ciphers.both(SCRYPT_LABEL.getBytes(StandardCharsets.US_ASCII), salt),
                1 << logN,
                8,
                1,
                32);
    }
}
