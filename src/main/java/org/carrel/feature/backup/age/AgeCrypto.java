package org.carrel.feature.backup.age;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.carrel.base.Digests;

/// Provides the cryptographic primitives of the age format: ChaCha20-Poly1305 (RFC 8439) and HKDF with SHA-256 (RFC
/// 5869).
final class AgeCrypto {
    static final int TAG_BYTES = 16;
    private static final byte[] ZERO_NONCE = new byte[12];

    private AgeCrypto() {}

    /// Derives a 32-byte key with HKDF.
    static byte[] derive(byte[] secret, byte[] salt, String purpose) {
        try {
            HKDFParameterSpec.Builder extract =
                    HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt);
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(extract.thenExpand(purpose.getBytes(StandardCharsets.US_ASCII), 32));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Every Java 25 runtime supports HKDF-SHA256.
        }
    }

    static byte[] headerMac(byte[] fileKey, byte[] header) {
        return Digests.hmacSha256(derive(fileKey, new byte[0], "header")).doFinal(header);
    }

    /// Encrypts a file key.
    /// @param wrappingKey a key that must be used only once, because the nonce is constant
    static byte[] wrap(byte[] wrappingKey, byte[] fileKey) {
        try {
            return cipher(Cipher.ENCRYPT_MODE, wrappingKey, ZERO_NONCE).doFinal(fileKey);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static Optional<byte[]> unwrap(byte[] wrappingKey, byte[] wrapped) {
        try {
            return Optional.of(
                    cipher(Cipher.DECRYPT_MODE, wrappingKey, ZERO_NONCE).doFinal(wrapped));
        } catch (AEADBadTagException wrongKey) {
            return Optional.empty();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
        cipher.init(mode, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(nonce));
        return cipher;
    }

    static byte[] concat(byte[] first, byte[] second) {
        byte[] both = new byte[first.length + second.length];
        System.arraycopy(first, 0, both, 0, first.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
