package org.carrel.feature.backup.age;

import java.util.Optional;

/// The secret key or passphrase that decrypts an age file.
public sealed interface AgeIdentity {
    /// Limits the scrypt work factor, so that a crafted file cannot demand more than 1 GiB of memory.
    int MAX_SCRYPT_LOG_N = 20;

    /// Decrypts the file key from one entry (stanza) of the age header. Returns empty if the entry is for another
    /// recipient or the secret is incorrect.
    Optional<byte[]> unwrap(AgeStanza stanza);

    record SecretKey(AgeKey key) implements AgeIdentity {
        @Override
        public Optional<byte[]> unwrap(AgeStanza stanza) {
            if (!stanza.kind().equals("X25519")) return Optional.empty();
            byte[] share = AgeStanza.decodeBase64(stanza.arguments());
            if (share.length != AgeKey.BYTES)
                throw new IllegalArgumentException("a key in the file header has the wrong length");
            byte[] salt = AgeCrypto.concat(share, key.publicBytes());
            return AgeCrypto.unwrap(
                    AgeCrypto.derive(key.sharedSecret(share), salt, AgeRecipient.X25519_INFO), stanza.body());
        }
    }

    record Passphrase(char[] characters) implements AgeIdentity {
        @Override
        public Optional<byte[]> unwrap(AgeStanza stanza) {
            if (!stanza.kind().equals("scrypt")) return Optional.empty();
            String[] arguments = stanza.arguments().split(" ");
            if (arguments.length != 2 || !arguments[1].matches("[1-9][0-9]?"))
                throw new IllegalArgumentException("the file header has invalid scrypt parameters");
            int logN = Integer.parseInt(arguments[1]);
            if (logN > MAX_SCRYPT_LOG_N)
                throw new IllegalArgumentException("decrypting this file requires more memory than"
                        + " Carrel allows; decrypt it with the `age` command");
            return AgeCrypto.unwrap(
                    AgeRecipient.deriveKey(characters, AgeStanza.decodeBase64(arguments[0]), logN), stanza.body());
        }
    }
}
