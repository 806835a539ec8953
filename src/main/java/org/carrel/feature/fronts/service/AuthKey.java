package org.carrel.feature.fronts.service;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Cipher;

/// By which R's own client logs in: it never sends a name and password plainly, not even within TLS, but encrypted for
/// a key that it asks for before. One key for the life of the program, made when it is first asked for.
///
/// What is asked for: `length, nonce, length, RSAPublicKey (DER)`; what comes back, encrypted in blocks (RSA, OAEP):
/// `length, nonce, length, "user\npassword\n"`; all lengths of 4 bytes, little-endian. Source: Rserve's `Rserv.c`
/// (`CMD_keyReq`, `CMD_secLogin`) and RSclient's `cli.c`, as observed.
final class AuthKey {
    private static final int BITS = 2048;
    private static final int NONCE = 32;
    private static final int BLOCKS_MOST = 20;

    private static final class Made {
        static final CompletableFuture<KeyPair> PAIR = CompletableFuture.supplyAsync(
                AuthKey::make, command -> Thread.ofVirtual().name("front-key").start(command));
    }

    private final byte[] nonce = new byte[NONCE];
    private final KeyPair pair;

    private AuthKey(KeyPair pair) {
        this.pair = pair;
        new SecureRandom().nextBytes(nonce);
    }

    /// For one connection. The first one ever waits for the key, a fraction of a second.
    static CompletableFuture<AuthKey> next() {
        return Made.PAIR.thenApply(AuthKey::new);
    }

    private static KeyPair make() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(BITS);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // every Java has RSA
        }
    }

    byte[] shown() {
        byte[] key = der((RSAPublicKey) pair.getPublic());
        return ByteBuffer.allocate(8 + NONCE + key.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(NONCE)
                .put(nonce)
                .putInt(key.length)
                .put(key)
                .array();
    }

    /// @return `user\npassword\n`, perhaps with a 0 behind; empty when it wasn't made with this key and nonce
    Optional<byte[]> open(byte[] sealed) {
        int block = BITS / 8;
        if (sealed.length == 0 || sealed.length % block != 0 || sealed.length > BLOCKS_MOST * block)
            return Optional.empty();
        ByteBuffer plain = ByteBuffer.allocate(sealed.length).order(ByteOrder.LITTLE_ENDIAN);
        try {
            Cipher cipher = Cipher.getInstance("RSA/ECB/OAEPWithSHA-1AndMGF1Padding");
            cipher.init(Cipher.DECRYPT_MODE, pair.getPrivate());
            for (int at = 0; at < sealed.length; at += block) plain.put(cipher.doFinal(sealed, at, block));
        } catch (GeneralSecurityException foreign) {
            return Optional.empty();
        }
        plain.flip();
        if (plain.remaining() < 8 + NONCE || plain.getInt() != NONCE) return Optional.empty();
        byte[] shown = new byte[NONCE];
        plain.get(shown);
        int length = plain.getInt();
        if (!MessageDigest.isEqual(shown, nonce) || length < 0 || length > plain.remaining()) return Optional.empty();
        return Optional.of(Arrays.copyOfRange(plain.array(), plain.position(), plain.position() + length));
    }

    /// `RSAPublicKey ::= SEQUENCE { modulus INTEGER, publicExponent INTEGER }` (RFC 8017, A.1.1)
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
