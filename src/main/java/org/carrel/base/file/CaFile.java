package org.carrel.base.file;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// The certificate authorities that Carrel trusts when it connects to a server: those in a PEM file, or the machine's.
public final class CaFile {
    /// Where Debian, Red Hat and SUSE keep the bundle that `update-ca-certificates` or `update-ca-trust` writes.
    private static final List<Path> SYSTEM_BUNDLES = List.of(
            Path.of("/etc/ssl/certs/ca-certificates.crt"),
            Path.of("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"),
            Path.of("/etc/ssl/ca-bundle.pem"));

    private static volatile Optional<Cached> cached = Optional.empty();

    /// Caches the trust managers, because parsing a bundle takes longer than a TLS handshake.
    private record Cached(List<Long> modified, List<TrustManager> managers) {}

    private CaFile() {}

    /// @param authorities a PEM file, which may also contain a server's self-signed certificate; if empty, the
    ///     machine's authorities are used
    public static SSLContext trusting(Optional<Path> authorities) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            if (authorities.isPresent()) context.init(null, managersOf(read(authorities.get())), null);
            else context.init(clientKeys(), ofMachine(), null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IOException(
                    authorities.map(file -> file + " cannot be used: ").orElse("") + unusable.getMessage(), unusable);
        }
    }

    /// Loads the client certificate from the key store in `javax.net.ssl.keyStore`, as Java's default SSL context
    /// does.
    private static KeyManager[] clientKeys() throws GeneralSecurityException, IOException {
        Path file = Path.of(System.getProperty("javax.net.ssl.keyStore", ""));
        if (!Files.isRegularFile(file)) return new KeyManager[0];
        char[] password =
                System.getProperty("javax.net.ssl.keyStorePassword", "").toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(file.toFile(), password), password);
        return keys.getKeyManagers();
    }

    /// Makes Java's default SSL context trust the machine's authorities, for libraries that use that context.
    public static void useMachineByDefault() {
        try {
            SSLContext.setDefault(trusting(Optional.empty()));
        } catch (IOException unusable) {
            throw new UncheckedIOException(unusable);
        }
    }

    /// Returns trust managers for both Java's trust store and the operating system's CA bundle. By default, many
    /// Java runtimes ignore that bundle, including the runtime in Carrel's packages. If `javax.net.ssl.trustStore`
    /// is set, only the store that it names is used.
    public static TrustManager[] ofMachine() {
        List<Path> bundles = System.getProperty("javax.net.ssl.trustStore") == null ? SYSTEM_BUNDLES : List.of();
        List<Long> modified =
                bundles.stream().map(it -> it.toFile().lastModified()).toList();
        Cached current = cached.filter(it -> it.modified().equals(modified))
                .orElseGet(() -> new Cached(modified, List.of(javaTrustWith(bundles))));
        cached = Optional.of(current);
        return current.managers().toArray(TrustManager[]::new);
    }

    static TrustManager[] javaTrustWith(List<Path> bundles) {
        try {
            TrustManagerFactory java = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            java.init((KeyStore) null);
            Set<Certificate> all = new HashSet<>();
            for (TrustManager manager : java.getTrustManagers())
                if (manager instanceof X509TrustManager x509) all.addAll(List.of(x509.getAcceptedIssuers()));
            bundles.forEach(bundle -> all.addAll(readIfUsable(bundle)));
            return managersOf(all);
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalStateException("could not read Java's trust store: " + unusable.getMessage(), unusable);
        }
    }

    private static List<Certificate> readIfUsable(Path bundle) {
        try {
            return read(bundle);
        } catch (IOException _) {
            // Each distribution has only one of the bundles.
            return List.of();
        }
    }

    private static List<Certificate> read(Path file) throws IOException {
        if (!Files.isReadable(file)) throw new IOException(file + " cannot be read");
        try (InputStream pem = new BufferedInputStream(Files.newInputStream(file))) {
            List<Certificate> all =
                    List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(pem));
            if (all.isEmpty()) throw new IOException(file + " does not contain a certificate");
            return all;
        } catch (CertificateException other) {
            throw new IOException(
                    file + " does not contain a certificate; the file should start with -----BEGIN CERTIFICATE-----",
                    other);
        }
    }

    private static TrustManager[] managersOf(Collection<Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate each : authorities) store.setCertificateEntry("ca" + store.size(), each);
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust.getTrustManagers();
    }
}
