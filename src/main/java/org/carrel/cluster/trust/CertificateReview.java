package org.carrel.cluster.trust;

import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.file.CaFile;

/// Reviews the dates, names, chain and key of the administrator's own certificate. Setup, `carrel check`,
/// reloads and alerts all use this review (ADR 143). No finding prevents a start.
/// @param names the portal's host names, and the content host or the wildcard for sessions, in lower case
public record CertificateReview(ServerKey pair, List<String> names, Instant now) {
    private static final long MIN_WARNING_DAYS = 14;
    private static final long MAX_WARNING_DAYS = 28;
    private static final int MIN_RSA_BITS = 2048;

    private static final AlertType EXPIRING = AlertType.warning(
                    "certificate.expiring",
                    "the certificate expires at {expiry}",
                    "renew the certificate before then. Carrel loads the new files without a restart")
            .per("expiry")
            .clusterWide();
    private static final AlertType EXPIRED = AlertType.error(
                    "certificate.expired",
                    "the certificate expired at {expiry}, so browsers reject it",
                    "renew the certificate. Carrel loads the new files without a restart")
            .per("expiry")
            .clusterWide();
    private static final AlertType NOT_YET_VALID = AlertType.error(
            "certificate.not-yet-valid",
            "the certificate is not valid before {start}, so browsers reject it",
            "check this machine's clock, or use the previous certificate until then");
    private static final AlertType NAMES_MISSING = AlertType.warning(
                    "certificate.names-missing",
                    "the certificate does not cover {names}, so browsers reject it there",
                    "get a certificate that covers all names in `hosts`, `sessions.domain` and `sessions.content-host`")
            .per("names")
            .clusterWide();
    private static final AlertType ISSUER_MISSING = AlertType.warning(
                    "certificate.issuer-missing",
                    "the certificate file lacks the issuer \"{issuer}\", so some clients reject the certificate",
                    "ask your certificate authority for the issuer's certificate, and add it to the certificate file")
            .per("issuer")
            .clusterWide();
    private static final AlertType KEY_UNSUPPORTED = AlertType.warning(
                    "certificate.key-unsupported",
                    "browsers may reject the type or the size of the certificate's {algorithm} key",
                    "get a certificate for an EC key, or for an RSA key with at least 2048 bits")
            .per("algorithm")
            .clusterWide();

    public CertificateReview {
        names = List.copyOf(names);
    }

    /// Returns the problems, starting with the dates and the names.
    public List<Alert> findings() {
        List<Alert> findings = new ArrayList<>();
        Instant expiry = pair.expiresAt();
        if (now.isAfter(expiry)) findings.add(EXPIRED.with("expiry", expiry));
        else if (now.isBefore(startsAt())) findings.add(NOT_YET_VALID.with("start", startsAt()));
        else if (now.plus(warningPeriod()).isAfter(expiry)) findings.add(EXPIRING.with("expiry", expiry));
        List<String> missing = names.stream().filter(name -> !covers(name)).toList();
        if (!missing.isEmpty()) findings.add(NAMES_MISSING.with("names", String.join(", ", missing)));
        if (lacksIssuer()) {
            String issuer = own().getIssuerX500Principal().toString().replaceAll("\\p{Cc}", "?");
            findings.add(ISSUER_MISSING.with("issuer", issuer));
        }
        PublicKey key = own().getPublicKey();
        boolean isSupported = key instanceof ECPublicKey
                || (key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= MIN_RSA_BITS);
        if (!isSupported) findings.add(KEY_UNSUPPORTED.with("algorithm", key.getAlgorithm()));
        return findings;
    }

    /// Returns the findings as lines for a command's output.
    public List<String> warnings() {
        return findings().stream().map(it -> it.what() + "; " + it.next()).toList();
    }

    /// Returns whether a reload may replace the certificate in use with this one. It may not if browsers would
    /// then reject the portal, because of the dates or because none of its host names is covered.
    /// @param hosts the portal's host names
    public boolean mayReplace(ServerKey inUse, List<String> hosts) {
        CertificateReview current = new CertificateReview(inUse, names, now);
        if (!current.isWithinDates()) return true;
        return isWithinDates() && (coversPortal(hosts) || !current.coversPortal(hosts));
    }

    private X509Certificate own() {
        return pair.chain().getFirst();
    }

    private Instant startsAt() {
        return own().getNotBefore().toInstant();
    }

    public boolean isWithinDates() {
        return !now.isBefore(startsAt()) && !now.isAfter(pair.expiresAt());
    }

    /// Renewal tools act when a third of the lifetime is left, so the warning waits until a quarter is left.
    private Duration warningPeriod() {
        long lifetimeDays = Duration.between(startsAt(), pair.expiresAt()).toDays();
        return Duration.ofDays(Math.clamp(lifetimeDays / 4, MIN_WARNING_DAYS, MAX_WARNING_DAYS));
    }

    private boolean coversPortal(List<String> hosts) {
        return hosts.stream().anyMatch(this::covers);
    }

    /// Browsers read only the subject alternative names, where a wildcard stands for one label (RFC 9525).
    private boolean covers(String name) {
        List<String> fitting = List.of(name, name.replaceFirst("[^.]+", "*"));
        try {
            Collection<List<?>> entries = own().getSubjectAlternativeNames();
            return entries != null
                    && entries.stream()
                            .map(entry -> String.valueOf(entry.get(1)).toLowerCase(Locale.ROOT))
                            .anyMatch(fitting::contains);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    /// Only the direct issuer is required. A complete chain may end below a root that is unknown here.
    private boolean lacksIssuer() {
        X500Principal issuer = own().getIssuerX500Principal();
        return pair.chain().stream()
                        .noneMatch(it -> it.getSubjectX500Principal().equals(issuer))
                && !isKnownRoot(issuer);
    }

    private static boolean isKnownRoot(X500Principal name) {
        try {
            for (TrustManager manager : CaFile.ofMachine())
                if (manager instanceof X509TrustManager roots)
                    for (X509Certificate root : roots.getAcceptedIssuers())
                        if (root.getSubjectX500Principal().equals(name)) return true;
            return false;
        } catch (IllegalStateException unreadableTrustStore) {
            return false;
        }
    }
}
