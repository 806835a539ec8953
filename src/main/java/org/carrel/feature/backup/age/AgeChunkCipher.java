package org.carrel.feature.backup.age;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;

/// Encrypts or decrypts the payload of an age file in chunks of 64 KiB. Each chunk's nonce contains the chunk number
/// and a final-chunk flag, so modified, missing, repeated and truncated chunks are detected.
final class AgeChunkCipher {
    static final int PLAINTEXT_BYTES = 64 << 10;
    static final int CIPHERTEXT_BYTES = PLAINTEXT_BYTES + AgeCrypto.TAG_BYTES;
    static final int NONCE_BYTES = 16;

    private final int mode;
    private final byte[] key;
    private long chunkNumber;

    /// @param nonce the random value that precedes the payload in the file
    AgeChunkCipher(int mode, byte[] fileKey, byte[] nonce) {
        this.mode = mode;
        this.key = AgeCrypto.derive(fileKey, nonce, "payload");
    }

    byte[] processNext(byte[] bytes, int length, boolean last) throws GeneralSecurityException {
        ByteBuffer nonce = ByteBuffer.allocate(12).putLong(3, chunkNumber++).put(11, (byte) (last ? 1 : 0));
        Cipher cipher = AgeCrypto.cipher(mode, key, nonce.array());
        return cipher.doFinal(bytes, 0, length);
    }
}
