package org.carrel.support;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import org.carrel.domain.user.ClientKey;

/// Signs requests as rsconnect does.
public record SigningClient(String token, KeyPair keys) {
    public static final SigningClient ONE = of("T3da8c0ffee0123456789abcdef012345", 2048);

    public static SigningClient of(String token, int bits) {
        try {
            KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
            keys.initialize(bits);
            return new SigningClient(token, keys.generateKeyPair());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the public key in the encoding that rsconnect sends.
    public String publicKey() {
        return Base64.getEncoder().encodeToString(keys.getPublic().getEncoded());
    }

    public ClientKey key() {
        return ClientKey.ofClient(publicKey());
    }

    public TestRequest sign(TestRequest request, Instant now) throws GeneralSecurityException {
        String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(now.atZone(ZoneOffset.UTC));
        String checksum = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("MD5").digest(request.content()));
        Signature signature = Signature.getInstance("SHA1withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(String.join("\n", request.method(), request.path(), date, checksum)
                .getBytes(StandardCharsets.UTF_8));
        return request.with("Date", date)
                .with("X-Auth-Token", token)
                .with("X-Auth-Signature", Base64.getEncoder().encodeToString(signature.sign()))
                .with("X-Content-Checksum", checksum);
    }
}
