package org.carrel.feature.backup.age;

import java.util.Optional;

/// What opens a file.
public sealed interface Unlock {
    /// more would take 1 GiB of memory for a file that somebody made up
    int SCRYPT_LOG_N_MOST = 20;

    /// @return the file's own key; empty when this stanza isn't for who asks, or the secret is another
    Optional<byte[]> unwrap(Stanza stanza);

    record SecretKey(AgeKey key) implements Unlock {
        @Override
        public Optional<byte[]> unwrap(Stanza stanza) {
            if (!stanza.kind().equals("X25519")) return Optional.empty();
            byte[] share = Stanza.bytes(stanza.arguments());
            if (share.length != AgeKey.BYTES)
                throw new IllegalArgumentException("a key in the file header has the wrong length");
            byte[] salt = Ciphers.both(share, key.publicBytes());
            return Ciphers.unwrap(Ciphers.derive(key.shared(share), salt, Lock.X25519_INFO), stanza.body());
        }
    }

    record Passphrase(char[] words) implements Unlock {
        @Override
        public Optional<byte[]> unwrap(Stanza stanza) {
            if (!stanza.kind().equals("scrypt")) return Optional.empty();
            String[] arguments = stanza.arguments().split(" ");
            if (arguments.length != 2 || !arguments[1].matches("[1-9][0-9]?"))
                throw new IllegalArgumentException("the file header has invalid scrypt parameters");
            int logN = Integer.parseInt(arguments[1]);
            if (logN > SCRYPT_LOG_N_MOST)
                throw new IllegalArgumentException("decrypting this file requires more memory than"
                        + " Carrel allows; decrypt it with the `age` command");
            return Ciphers.unwrap(Lock.stretched(words, Stanza.bytes(arguments[0]), logN), stanza.body());
        }
    }
}
