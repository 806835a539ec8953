package org.carrel.feature.backup.age;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// The two ciphers of the format: ChaCha20-Poly1305 (RFC 8439), and HKDF with SHA-256 (RFC 5869).
final class Ciphers {
    static final int TAG = 16;
    private static final byte[] ONLY_ONCE = new byte[12];

    private Ciphers() {}

    /// 32 bytes
    static byte[] derive(byte[] secret, byte[] salt, String purpose) {
        try {
            HKDFParameterSpec.Builder extract =
                    HKDFParameterSpec.ofExtract().addIKM(secret).addSalt(salt);
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(extract.thenExpand(purpose.getBytes(StandardCharsets.US_ASCII), 32));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // every Java 25 has it
        }
    }

    static byte[] sum(byte[] fileKey, byte[] head) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(derive(fileKey, new byte[0], "header"), "HmacSHA256"));
            return mac.doFinal(head);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// @param wrapping a key for this one time
    static byte[] wrap(byte[] wrapping, byte[] fileKey) {
        try {
            return cipher(Cipher.ENCRYPT_MODE, wrapping, ONLY_ONCE).doFinal(fileKey);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static Optional<byte[]> unwrap(byte[] wrapping, byte[] wrapped) {
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, wrapping, ONLY_ONCE).doFinal(wrapped));
        } catch (AEADBadTagException other) {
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

    static byte[] both(byte[] first, byte[] second) {
        byte[] both = new byte[first.length + second.length];
        System.arraycopy(first, 0, both, 0, first.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
