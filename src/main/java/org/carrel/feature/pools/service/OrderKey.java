package org.carrel.feature.pools.service;

import java.util.Base64;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;

/// The key pair that signs pool managers' commands to pool machines. A machine needs only the public key, so its image
/// and user data contain no secrets.
public final class OrderKey {
    public static final int SEED_BYTES = 32;

    private final Ed25519PrivateKeyParameters secret;

    /// @param seed 32 bytes, which must be the same for all managers of a pool
    public OrderKey(byte[] seed) {
        this.secret = new Ed25519PrivateKeyParameters(seed, 0);
    }

    /// Returns the public key for the machines, encoded as 43 characters.
    public String publicKey() {
        return encode(secret.generatePublicKey().getEncoded());
    }

    public String sign(byte[] message) {
        Ed25519Signer signer = new Ed25519Signer();
        signer.init(true, secret);
        signer.update(message, 0, message.length);
        return encode(signer.generateSignature());
    }

    /// Returns whether the signature is valid for the message. Returns false if the key or the signature is
    /// malformed.
    /// @param publicKey the encoded public key
    public static boolean verify(String publicKey, byte[] message, String signature) {
        try {
            Ed25519Signer signer = new Ed25519Signer();
            signer.init(
                    false, new Ed25519PublicKeyParameters(Base64.getUrlDecoder().decode(publicKey), 0));
            signer.update(message, 0, message.length);
            return signer.verifySignature(Base64.getUrlDecoder().decode(signature));
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
