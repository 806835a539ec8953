package org.carrel.feature.acme;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.trust.ServerKey;

/// The replicated record of a certificate and its private key, stored under the ID of its [CertificateSpec].
/// @param generation one more than that of the replaced certificate. It breaks ties, because some authorities start
///     every certificate at midnight
/// @param key the private key in PKCS #8 and Base64
/// @param chain the certificates in DER and Base64, starting with the server's own
record IssuedCertificate(
        List<String> names,
        String serial,
        Instant notBefore,
        Instant notAfter,
        long generation,
        String key,
        List<String> chain) {
    private static final int MAX_RECORDS = 200;
    private static final Duration RETENTION_AFTER_EXPIRY = Duration.ofDays(30);

    static final Comparator<IssuedCertificate> OLDEST_FIRST = Comparator.comparing(IssuedCertificate::notBefore)
            .thenComparingLong(IssuedCertificate::generation)
            .thenComparing(IssuedCertificate::serial);
    static final RecordType<IssuedCertificate> TYPE = RecordType.of(
                    "acme-certificates", IssuedCertificate.class, BinaryOperator.maxBy(OLDEST_FIRST), MAX_RECORDS)
            .keptUntil(it -> it.notAfter.plus(RETENTION_AFTER_EXPIRY));

    static IssuedCertificate of(List<String> names, ServerKey pair, long generation) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getEncoder();
        List<String> chain = new ArrayList<>();
        for (X509Certificate each : pair.chain()) chain.add(base64.encodeToString(each.getEncoded()));
        X509Certificate own = pair.chain().getFirst();
        return new IssuedCertificate(
                names,
                own.getSerialNumber().toString(16),
                own.getNotBefore().toInstant(),
                pair.expiresAt(),
                generation,
                base64.encodeToString(pair.key().getEncoded()),
                chain);
    }

    ServerKey decode() throws GeneralSecurityException {
        Base64.Decoder base64 = Base64.getDecoder();
        CertificateFactory parser = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        for (String each : chain)
            certificates.add(
                    (X509Certificate) parser.generateCertificate(new ByteArrayInputStream(base64.decode(each))));
        KeyFactory keys =
                KeyFactory.getInstance(certificates.getFirst().getPublicKey().getAlgorithm());
        return new ServerKey(keys.generatePrivate(new PKCS8EncodedKeySpec(base64.decode(key))), certificates);
    }

    /// Returns the time at which a third of the lifetime is left.
    Instant renewalTime() {
        return notAfter.minus(Duration.between(notBefore, notAfter).dividedBy(3));
    }

    /// Returns the time at which a quarter of the lifetime is left.
    Instant overdueTime() {
        return notAfter.minus(Duration.between(notBefore, notAfter).dividedBy(4));
    }

    @Override
    public String toString() {
        return "certificate " + serial + " for " + names;
    }
}
