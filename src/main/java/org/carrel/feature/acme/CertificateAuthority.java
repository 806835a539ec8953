package org.carrel.feature.acme;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.file.OptionalLibrary;
import org.carrel.cluster.trust.ServerKey;

/// Issues certificates. An implementation keeps no state between orders.
public interface CertificateAuthority {
    /// Registers the account if it is new, validates the names, and returns a certificate with a new key. This
    /// method can block for minutes.
    /// @param account the account's key pair, which is EC P-256 or RSA
    ServerKey order(KeyPair account, List<String> names, HttpResponses responses)
            throws OrderException, InterruptedException;

    /// Asks when a certificate should be renewed (RFC 9773).
    /// @return empty if the authority does not offer renewal information
    Optional<RenewalWindow> renewalWindow(X509Certificate certificate) throws IOException, InterruptedException;

    /// The period in which the authority suggests renewing. For a revoked certificate, the period is in the past.
    /// @param retryAfter when to ask again
    record RenewalWindow(Instant start, Instant end, Optional<Instant> retryAfter) {
        public RenewalWindow {
            require(end.isAfter(start), "a renewal window must end after it starts");
        }
    }

    /// Serves the responses to HTTP-01 challenges. The caller of `order` lets them expire.
    @FunctionalInterface
    interface HttpResponses {
        /// Returns when all reachable gateways serve the responses. An order calls this method at most once.
        void publish(Map<String, String> responsesByToken) throws IOException, InterruptedException;
    }

    /// Loads the ACME client, without contacting the authority.
    static CertificateAuthority of(AcmeSettings settings) throws IOException {
        try {
            return openLibrary()
                    .loadClass("org.carrel.feature.acme.client.AcmeClient")
                    .asSubclass(CertificateAuthority.class)
                    .getConstructor(AcmeSettings.class)
                    .newInstance(settings);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException(
                    "could not load the ACME client from lib/acme; reinstall Carrel: " + missing, missing);
        }
    }

    /// Opens the client's JAR files. Call this method before root privileges are dropped.
    static ClassLoader openLibrary() throws IOException {
        return OptionalLibrary.open("acme", "org.carrel.feature.acme.client.");
    }
}
