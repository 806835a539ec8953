package org.carrel.cluster.trust;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The TLS certificate chain that Carrel presents to browsers, and its matching private key.
/// @param chain the certificates, starting with the server's own
public record ServerKey(PrivateKey key, List<X509Certificate> chain) {
    public ServerKey {
        chain = List.copyOf(chain);
    }

    /// Signals that the certificate or key file is unusable. The message names the file and says what to do.
    public static class UnusableException extends IOException {
        private final Path file;
        private final String reason;

        UnusableException(Path file, String reason) {
            super(file + " " + reason);
            this.file = file;
            this.reason = reason;
        }

        public Path file() {
            return file;
        }

        /// Returns the message without the file name.
        public String reason() {
            return reason;
        }
    }

    /// Signals that the password of a file is missing or incorrect.
    public static final class PasswordException extends UnusableException {
        PasswordException(Path file, String reason) {
            super(file, reason);
        }
    }

    /// Reads files that have no password.
    public static ServerKey read(Path certificate, Path key) throws UnusableException {
        return read(certificate, key, "");
    }

    /// Finds the first certificate that matches the key, sorts its issuers, and leaves out the rest.
    /// @param certificate a PEM, DER, P7B or PFX file with the certificate and its issuers, in any order
    /// @param key a PEM, DER or PFX file with an RSA, EC or Ed25519 key; it can be the same file
    /// @param password empty if there is none
    public static ServerKey read(Path certificate, Path key, String password) throws UnusableException {
        List<X509Certificate> all = new CertificateFile(certificate, password).certificates();
        List<byte[]> keys = new CertificateFile(key, password).keys();
        for (X509Certificate own : all)
            for (byte[] encoded : keys) {
                Optional<PrivateKey> match = matchingKey(encoded, own.getPublicKey());
                if (match.isPresent()) return new ServerKey(match.get(), chainOf(own, all));
            }
        throw new UnusableException(key, "does not match the certificate in " + certificate);
    }

    /// Creates a key with a self-signed certificate, which no client trusts.
    public static ServerKey selfSigned(Instant now) throws IOException {
        KeyPair keys = Certificates.newKeys();
        return new ServerKey(keys.getPrivate(), List.of(Certificates.selfSigned(keys, now)));
    }

    /// Returns the certificate's expiry time.
    public Instant expiresAt() {
        return chain.getFirst().getNotAfter().toInstant();
    }

    /// Returns the chain in PEM format, which every version of Carrel reads.
    public byte[] chainPem() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (X509Certificate each : chain) text.writeBytes(Pem.of(each));
        return text.toByteArray();
    }

    /// Returns the key as unencrypted PKCS #8 in PEM format, which every version of Carrel reads.
    public byte[] keyPem() throws IOException {
        return Pem.of(key);
    }

    /// Reads the certificates in a file, which must contain at least one.
    public static List<X509Certificate> certificates(Path file) throws UnusableException {
        return new CertificateFile(file, "").certificates();
    }

    /// Returns whether a certificate file also contains a private key, as a PFX file does.
    public static boolean containsKey(Path file) throws UnusableException {
        return new CertificateFile(file, "").hasKey();
    }

    private static Optional<PrivateKey> matchingKey(byte[] pkcs8, PublicKey publicKey) {
        try {
            PrivateKey key =
                    KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            return Pem.matches(key, publicKey) ? Optional.of(key) : Optional.empty();
        } catch (GeneralSecurityException | RuntimeException otherType) {
            return Optional.empty();
        }
    }

    /// A chain that is already in order stays as it is, even if a cross-signed copy follows its root.
    private static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = all.stream()
                    .filter(it -> it.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .filter(it -> !chain.contains(it))
                    .findFirst();
        }
        return chain;
    }
}
