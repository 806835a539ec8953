package org.carrel.support;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.carrel.cluster.trust.ServerKey;

/// An organization's certificate authority, with a root and an intermediate certificate.
public final class IssuingAuthority {
    private static final String ROOT = "Test-Root";
    private static final String INTERMEDIATE = "Test-Intermediate";

    public final X509Certificate root;
    private final X509Certificate intermediate;
    private final KeyPair signingKeys;

    public IssuingAuthority() throws Exception {
        KeyPair rootKeys = newKeys("EC", 256);
        signingKeys = newKeys("EC", 256);
        root = sign(builder(ROOT, ROOT, Instant.now(), 900, rootKeys.getPublic()), rootKeys);
        intermediate = sign(builder(ROOT, INTERMEDIATE, Instant.now(), 800, signingKeys.getPublic()), rootKeys);
    }

    public static KeyPair newKeys(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    /// Returns a new EC key with its certificate and the intermediate certificate.
    public ServerKey issue(Instant start, int days, String... names) throws Exception {
        return issue(newKeys("EC", 256), start, days, names);
    }

    public ServerKey issue(KeyPair keys, Instant start, int days, String... names) throws Exception {
        GeneralName[] entries = Stream.of(names)
                .map(name -> new GeneralName(GeneralName.dNSName, name))
                .toArray(GeneralName[]::new);
        JcaX509v3CertificateBuilder own = builder(INTERMEDIATE, "server", start, days, keys.getPublic());
        own.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(entries));
        return new ServerKey(keys.getPrivate(), List.of(sign(own, signingKeys), intermediate));
    }

    /// Writes `NAME.crt` and `NAME.key`.
    public static PemFiles writePem(ServerKey pair, Path directory, String name) throws IOException {
        return new PemFiles(
                Files.write(directory.resolve(name + ".crt"), pair.chainPem()),
                Files.write(directory.resolve(name + ".key"), pair.keyPem()));
    }

    public static Path writePfx(ServerKey pair, Path file, String password) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(
                "server", pair.key(), password.toCharArray(), pair.chain().toArray(X509Certificate[]::new));
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        return file;
    }

    private static JcaX509v3CertificateBuilder builder(
            String issuer, String subject, Instant start, int days, PublicKey key) {
        return new JcaX509v3CertificateBuilder(
                new X500Name("CN=" + issuer),
                new BigInteger(63, new SecureRandom()),
                Date.from(start),
                Date.from(start.plus(Duration.ofDays(days))),
                new X500Name("CN=" + subject),
                key);
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, KeyPair keys) throws Exception {
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }
}
