package org.carrel.feature.backup.age;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;

/// A file's content in chunks of 64 KiB, each sealed with its number and with whether it is the last: none can be
/// changed, left out, repeated or cut off unnoticed.
final class Chunks {
    static final int PLAIN = 64 << 10;
    static final int SEALED = PLAIN + Ciphers.TAG;
    static final int NONCE = 16;

    private final int mode;
    private final byte[] key;
    private long number;

    /// @param nonce random, in front of the content
    Chunks(int mode, byte[] fileKey, byte[] nonce) {
        this.mode = mode;
        this.key = Ciphers.derive(fileKey, nonce, "payload");
    }

    byte[] next(byte[] bytes, int length, boolean last) throws GeneralSecurityException {
        ByteBuffer nonce = ByteBuffer.allocate(12).putLong(3, number++).put(11, (byte) (last ? 1 : 0));
        Cipher cipher = Ciphers.cipher(mode, key, nonce.array());
        return cipher.doFinal(bytes, 0, length);
    }
}
