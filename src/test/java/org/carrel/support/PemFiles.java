package org.carrel.support;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A self-signed certificate for `localhost`, `*.localhost` and 127.0.0.1, and its key, as PEM files.
public record PemFiles(Path certificate, Path key) {
    private static final Duration DEFAULT_VALIDITY = Duration.ofDays(3650);
    private static final GeneralNames HOSTS = new GeneralNames(new GeneralName[] {
        new GeneralName(GeneralName.dNSName, "localhost"),
        new GeneralName(GeneralName.dNSName, "*.localhost"),
        new GeneralName(GeneralName.iPAddress, "127.0.0.1")
    });

    public enum KeyType {
        EC_P256("EC", new ECGenParameterSpec("secp256r1"), "SHA384withECDSA"),
        EC_P384("EC", new ECGenParameterSpec("secp384r1"), "SHA384withECDSA"),
        RSA_2048("RSA", new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4), "SHA384withRSA"),
        ED25519("Ed25519", NamedParameterSpec.ED25519, "Ed25519");

        private final String algorithm;
        private final AlgorithmParameterSpec parameters;
        private final String signature;

        KeyType(String algorithm, AlgorithmParameterSpec parameters, String signature) {
            this.algorithm = algorithm;
            this.parameters = parameters;
            this.signature = signature;
        }
    }

    public static PemFiles make(Path directory, String name) throws IOException {
        return make(directory, name, KeyType.EC_P256);
    }

    public static PemFiles make(Path directory, String name, KeyType type) throws IOException {
        return make(directory, name, type, DEFAULT_VALIDITY);
    }

    public static PemFiles make(Path directory, String name, KeyType type, Duration validity) throws IOException {
        PemFiles files = new PemFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(type.algorithm);
            generator.initialize(type.parameters);
            KeyPair keys = generator.generateKeyPair();
            Files.writeString(files.certificate, pem("CERTIFICATE", selfSigned(name, keys, type, validity)));
            Files.writeString(files.key, pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
        } catch (GeneralSecurityException | OperatorCreationException failed) {
            throw new IOException(failed);
        }
        return files;
    }

    private static byte[] selfSigned(String name, KeyPair keys, KeyType type, Duration validity)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        X500Name subject = new X500Name("CN=" + name);
        Instant now = Instant.now();
        BigInteger serial = new BigInteger(63, new SecureRandom());
        return new JcaX509v3CertificateBuilder(
                        subject, serial, Date.from(now), Date.from(now.plus(validity)), subject, keys.getPublic())
                .addExtension(Extension.subjectAlternativeName, false, HOSTS)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()))
                .build(new JcaContentSignerBuilder(type.signature).build(keys.getPrivate()))
                .getEncoded();
    }

    /// Writes a PKCS 12 file that trusts this certificate, for `javax.net.ssl.trustStore`.
    public Path trustStore(String password) throws IOException, GeneralSecurityException {
        Path file = certificate.resolveSibling(certificate.getFileName() + ".p12");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificate);
                OutputStream out = Files.newOutputStream(file)) {
            store.setCertificateEntry(
                    "trusted", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, password.toCharArray());
        }
        return file;
    }

    public PemFiles copy(Path directory) throws IOException {
        return new PemFiles(
                Files.copy(certificate, directory.resolve("copy.crt")), Files.copy(key, directory.resolve("copy.key")));
    }

    /// Atomically replaces the other certificate and then the other key with these files, as certificate renewal
    /// tools do.
    public void replace(PemFiles other) throws IOException {
        for (boolean second : new boolean[] {false, true}) {
            Path from = second ? key : certificate;
            Path to = second ? other.key : other.certificate;
            Path beside = to.resolveSibling(to.getFileName() + ".new");
            Files.copy(from, beside);
            Files.move(beside, to, java.nio.file.StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static String pem(String what, byte[] der) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + what + "-----\n";
    }

    public SSLContext serverContext() throws IOException {
        return ((JdkSslContext) SslContextBuilder.forServer(certificate.toFile(), key.toFile())
                        .sslProvider(SslProvider.JDK)
                        .build())
                .context();
    }
}
