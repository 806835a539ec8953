package org.carrel.cluster.trust;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/// Creates and verifies certificate signing requests (RFC 2986). Only the public key and the proof of possession are
/// used. The issuer decides the certificate's subject and roles.
final class SigningRequest {
    /// A request for a P-256 key has about 200 bytes.
    private static final int MAX_BYTES = 1024;

    private static final int FIELD_BITS = 256;

    private SigningRequest() {}

    /// Creates a DER-encoded request.
    static byte[] of(KeyPair keys) throws IOException {
        try {
            return new JcaPKCS10CertificationRequestBuilder(new X500Principal("CN=node"), keys.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
        } catch (OperatorCreationException broken) {
            throw new IOException("could not create a certificate signing request: " + broken.getMessage(), broken);
        }
    }

    /// @throws IllegalArgumentException if the request is malformed, has no P-256 key or has an invalid signature
    static PublicKey read(byte[] der) {
        if (der.length > MAX_BYTES) throw new IllegalArgumentException("the certificate signing request is too large");
        try {
            JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(der);
            PublicKey key = request.getPublicKey();
            if (!(key instanceof ECPublicKey curve)
                    || curve.getParams().getCurve().getField().getFieldSize() != FIELD_BITS)
                throw new IllegalArgumentException("a node's key must be a P-256 key");
            if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key)))
                throw new IllegalArgumentException("the certificate signing request has an invalid signature");
            return key;
        } catch (IOException | GeneralSecurityException | OperatorCreationException | PKCSException invalid) {
            throw new IllegalArgumentException("invalid certificate signing request", invalid);
        }
    }
}
