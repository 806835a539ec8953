package org.carrel.feature.backup.age;

import java.nio.charset.StandardCharsets;
import org.bouncycastle.crypto.generators.SCrypt;
import org.carrel.base.RandomBytes;

/// The public key or passphrase for which a file is encrypted. Each file has a random key, which `wrap` encrypts for
/// the recipient. Only the matching secret key or passphrase can recover the file's key.
public sealed interface AgeRecipient {
    /// The base-2 logarithm of the scrypt work factor. Each passphrase guess needs 128 MiB of memory. The `age`
    /// command accepts values up to 22.
    int SCRYPT_LOG_N = 17;

    String X25519_INFO = "age-encryption.org/v1/X25519";
    String SCRYPT_LABEL = "age-encryption.org/v1/scrypt";

    AgeStanza wrap(byte[] fileKey);

    /// Returns the recipient for a public key. The public key can encrypt files but cannot decrypt them.
    /// @param recipient a public key of the form `age1…`
    /// @throws IllegalArgumentException if the key is invalid; the message gives the reason
    static AgeRecipient of(String recipient) {
        return new PublicKey(AgeKey.publicKey(recipient));
    }

    static AgeRecipient ofPassphrase(char[] passphrase) {
        return new Passphrase(passphrase.clone());
    }

    record PublicKey(byte[] key) implements AgeRecipient {
        @Override
        public AgeStanza wrap(byte[] fileKey) {
            AgeKey ephemeralKey = AgeKey.generate();
            byte[] share = ephemeralKey.publicBytes();
            byte[] wrappingKey =
                    AgeCrypto.derive(ephemeralKey.sharedSecret(key), AgeCrypto.concat(share, key), X25519_INFO);
            return new AgeStanza("X25519", AgeStanza.encodeBase64(share), AgeCrypto.wrap(wrappingKey, fileKey));
        }
    }

    record Passphrase(char[] characters) implements AgeRecipient {
        @Override
        public AgeStanza wrap(byte[] fileKey) {
            byte[] salt = RandomBytes.next(16);
            return new AgeStanza(
                    "scrypt",
                    AgeStanza.encodeBase64(salt) + " " + SCRYPT_LOG_N,
                    AgeCrypto.wrap(deriveKey(characters, salt, SCRYPT_LOG_N), fileKey));
        }
    }

    static byte[] deriveKey(char[] passphrase, byte[] salt, int logN) {
        byte[] secret = new String(passphrase).getBytes(StandardCharsets.UTF_8);
        byte[] labeledSalt = AgeCrypto.concat(SCRYPT_LABEL.getBytes(StandardCharsets.US_ASCII), salt);
        return SCrypt.generate(secret, labeledSalt, 1 << logN, 8, 1, 32);
    }
}
