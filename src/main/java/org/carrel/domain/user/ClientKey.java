package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;

/// The RSA public key, of 2,048 to 4,096 bits, of a publishing client that signs its requests.
/// @param text the key's SubjectPublicKeyInfo (RFC 5280) in base64url, at most `MAX_TEXT_LENGTH` characters
public record ClientKey(String text) {
    private static final int MAX_TEXT_LENGTH = 750;
    private static final int MIN_BITS = 2048;
    private static final int MAX_BITS = 4096;
    private static final String INVALID_KEY_MESSAGE = "the public key must be an RSA key of 2048 to 4096 bits";

    public ClientKey {
        require(text.length() <= MAX_TEXT_LENGTH, INVALID_KEY_MESSAGE);
        int bits = parse(text).map(key -> key.getModulus().bitLength()).orElse(0);
        require(bits >= MIN_BITS && bits <= MAX_BITS, INVALID_KEY_MESSAGE);
    }

    /// @param base64 the key as clients send it, possibly with line breaks
    public static ClientKey ofClient(String base64) {
        return new ClientKey(base64.replaceAll("[\\s=]", "").replace('+', '-').replace('/', '_'));
    }

    /// Verifies a PKCS#1 v1.5 signature with SHA-1, which is the only scheme that the clients use.
    /// @param signature the base64-encoded signature
    public boolean hasSigned(byte[] message, String signature) {
        try {
            Signature check = Signature.getInstance("SHA1withRSA");
            check.initVerify(parse(text).orElseThrow());
            check.update(message);
            return check.verify(Base64.getDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return false;
        }
    }

    private static Optional<RSAPublicKey> parse(String text) {
        try {
            var encoded = new X509EncodedKeySpec(Base64.getUrlDecoder().decode(text));
            return Optional.of((RSAPublicKey) KeyFactory.getInstance("RSA").generatePublic(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }
}
