package org.carrel.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Authorities that vouch for the certificates of servers, in a file that somebody names.
public final class CaFile {
    private CaFile() {}

    /// @param authorities PEM, for a server whose certificate this machine doesn't know; also that certificate itself
    /// @return what this machine trusts, where there are none
    public static SSLContext trusting(Optional<Path> authorities) throws IOException {
        if (authorities.isPresent() && !Files.isReadable(authorities.get()))
            throw new IOException(authorities.get() + " cannot be read");
        try {
            if (authorities.isEmpty()) return SSLContext.getDefault();
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            try (InputStream file = Files.newInputStream(authorities.get())) {
                for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file))
                    store.setCertificateEntry("ca" + store.size(), each);
            }
            if (store.size() == 0) throw new IOException(authorities.get() + " does not contain a certificate");
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (CertificateException other) {
            throw new IOException(
                    authorities.orElseThrow()
                            + " does not contain a certificate; the file should start with -----BEGIN CERTIFICATE-----",
                    other);
        } catch (GeneralSecurityException unusable) {
            throw new IOException(
                    authorities.map(file -> file + " cannot be used: ").orElse("") + unusable.getMessage(), unusable);
        }
    }
}
