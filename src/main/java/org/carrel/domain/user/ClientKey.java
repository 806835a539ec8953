package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;

/// The public key of a publishing client that signs its requests: RSA of 2,048 to 4,096 bits.
/// @param text its SubjectPublicKeyInfo (RFC 5280) in base64url, at most `TEXT_MOST` characters
public record ClientKey(String text) {
    private static final int TEXT_MOST = 750;
    private static final int BITS_LEAST = 2048;
    private static final int BITS_MOST = 4096;
    private static final String WANTED = "the public key must be an RSA key of 2048 to 4096 bits";

    public ClientKey {
        require(text.length() <= TEXT_MOST, WANTED);
        int bits = parsed(text).map(key -> key.getModulus().bitLength()).orElse(0);
        require(bits >= BITS_LEAST && bits <= BITS_MOST, WANTED);
    }

    /// @param base64 as clients write it, perhaps in lines
    public static ClientKey ofClient(String base64) {
        return new ClientKey(base64.replaceAll("[\\s=]", "").replace('+', '-').replace('/', '_'));
    }

    /// By PKCS#1 v1.5 over SHA-1, the only way in which the clients sign.
    /// @param signature in base64
    public boolean hasSigned(byte[] message, String signature) {
        try {
            Signature check = Signature.getInstance("SHA1withRSA");
            check.initVerify(parsed(text).orElseThrow());
            check.update(message);
            return check.verify(Base64.getDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return false;
        }
    }

    private static Optional<RSAPublicKey> parsed(String text) {
        try {
            var encoded = new X509EncodedKeySpec(Base64.getUrlDecoder().decode(text));
            return Optional.of((RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
