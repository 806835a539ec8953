package org.carrel.feature.fronts.service;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Cipher;
import org.carrel.base.RandomBytes;

/// The RSA key and nonce for Rserve's secure login. R's client always requests a key and encrypts the user name and
/// password with it, even over TLS. One key pair is generated on first use and kept for the life of the process.
///
/// The server sends `length, nonce, length, RSAPublicKey (DER)`. The client replies with `length, nonce, length,
/// credentials`, encrypted in RSA-OAEP blocks. The credentials are the user name and the password, each followed by a
/// newline. All lengths are 4-byte little-endian integers.
///
/// Source: the observed behavior of Rserve's `Rserv.c` (`CMD_keyReq`, `CMD_secLogin`) and RSclient's `cli.c`.
final class RserveLoginKey {
    private static final int BITS = 2048;
    private static final int NONCE_BYTES = 32;
    private static final int MAX_BLOCKS = 20;

    private static final class KeyPairHolder {
        static final CompletableFuture<KeyPair> PAIR = CompletableFuture.supplyAsync(
                RserveLoginKey::generateKeyPair,
                command -> Thread.ofVirtual().name("front-key").start(command));
    }

    private final byte[] nonce = RandomBytes.next(NONCE_BYTES);
    private final KeyPair pair;

    private RserveLoginKey(KeyPair pair) {
        this.pair = pair;
    }

    /// Returns a login key with a new nonce for one connection. The first call takes a fraction of a second,
    /// because it generates the RSA key pair.
    static CompletableFuture<RserveLoginKey> next() {
        return KeyPairHolder.PAIR.thenApply(RserveLoginKey::new);
    }

    private static KeyPair generateKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(BITS);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Every Java runtime supports RSA.
        }
    }

    byte[] challenge() {
        byte[] key = der((RSAPublicKey) pair.getPublic());
        return ByteBuffer.allocate(8 + NONCE_BYTES + key.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(NONCE_BYTES)
                .put(nonce)
                .putInt(key.length)
                .put(key)
                .array();
    }

    /// Decrypts the user name and password. Each is followed by a newline, and there may be a trailing zero byte.
    /// @return empty if the message was not encrypted with this key and nonce
    Optional<byte[]> decrypt(byte[] encrypted) {
        int block = BITS / 8;
        if (encrypted.length == 0 || encrypted.length % block != 0 || encrypted.length > MAX_BLOCKS * block)
            return Optional.empty();
        ByteBuffer plain = ByteBuffer.allocate(encrypted.length).order(ByteOrder.LITTLE_ENDIAN);
        try {
            Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
            cipher.init(Cipher.DECRYPT_MODE, pair.getPrivate());
            for (int at = 0; at < encrypted.length; at += block) plain.put(cipher.doFinal(encrypted, at, block));
        } catch (GeneralSecurityException wrongKey) {
            return Optional.empty();
        }
        plain.flip();
        if (plain.remaining() < 8 + NONCE_BYTES || plain.getInt() != NONCE_BYTES) return Optional.empty();
        byte[] receivedNonce = new byte[NONCE_BYTES];
        plain.get(receivedNonce);
        int length = plain.getInt();
        if (!MessageDigest.isEqual(receivedNonce, nonce) || length < 0 || length > plain.remaining())
            return Optional.empty();
        return Optional.of(Arrays.copyOfRange(plain.array(), plain.position(), plain.position() + length));
    }

    /// Encodes the key as `RSAPublicKey ::= SEQUENCE { modulus INTEGER, publicExponent INTEGER }` (RFC 8017,
    /// A.1.1).
    private static byte[] der(RSAPublicKey key) {
        byte[] modulus = integer(key.getModulus());
        byte[] exponent = integer(key.getPublicExponent());
        byte[] both = Arrays.copyOf(modulus, modulus.length + exponent.length);
        System.arraycopy(exponent, 0, both, modulus.length, exponent.length);
        return tagged(0x30, both);
    }

    private static byte[] integer(BigInteger number) {
        return tagged(0x02, number.toByteArray());
    }

    private static byte[] tagged(int tag, byte[] content) {
        ByteBuffer out = ByteBuffer.allocate(4 + content.length).put((byte) tag);
        if (content.length < 128) out.put((byte) content.length);
        else if (content.length < 256) out.put((byte) 0x81).put((byte) content.length);
        else out.put((byte) 0x82).putShort((short) content.length);
        return Arrays.copyOf(out.put(content).array(), out.position());
    }
}
