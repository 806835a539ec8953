package org.carrel.feature.pools.service;

import java.util.Base64;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;

/// What managers sign their orders with, and agents inside machines know them by. Only the public half ever reaches a
/// machine, so nothing on it is secret: not its image, not its user data.
public final class OrderKey {
    public static final int SEED_BYTES = 32;

    private final Ed25519PrivateKeyParameters secret;

    /// @param seed 32 bytes, the same for all managers of a pool
    public OrderKey(byte[] seed) {
        this.secret = new Ed25519PrivateKeyParameters(seed, 0);
    }

    /// 43 characters, for the machines
    public String open() {
        return encode(secret.generatePublicKey().getEncoded());
    }

    public String sign(byte[] message) {
        Ed25519Signer signer = new Ed25519Signer();
        signer.init(true, secret);
        signer.update(message, 0, message.length);
        return encode(signer.generateSignature());
    }

    /// @param open as `open` gave it
    /// @return whether it is the signature of that message by that key; false too for what isn't one
    public static boolean isSigned(String open, byte[] message, String signature) {
        try {
            Ed25519Signer signer = new Ed25519Signer();
            signer.init(
                    false, new Ed25519PublicKeyParameters(Base64.getUrlDecoder().decode(open), 0));
            signer.update(message, 0, message.length);
            return signer.verifySignature(Base64.getUrlDecoder().decode(signature));
        } catch (IllegalArgumentException | IndexOutOfBoundsException notOne) {
            return false;
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
