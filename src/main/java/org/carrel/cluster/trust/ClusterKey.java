package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.Defaults;

/// A cluster's key, stored as a directory that is copied to each node. Anyone who has the key can impersonate any node.
///
/// ```
/// ca.crt     the cluster's certificate (PEM), whose CN is the cluster's name
/// ca.key     its P-256 private key (PEM, PKCS #8)
/// secret     32 random bytes in Base64, from which the shared signing keys are derived
/// ```
///
/// A node that joined with a token has no `ca.key` and cannot admit other nodes. It has these files instead:
///
/// ```
/// issuers    the peer addresses of nodes that can renew its certificate, one host:port per line
/// callsigns  the key for discovery announcements; replaces "secret" if the node cannot be a gateway
/// ```
///
/// The directory has mode 0700 and the files have mode 0600. All belong to the user who starts Carrel.
public final class ClusterKey {
    /// The `purpose` argument for deriving the key that authenticates the nodes' mDNS announcements.
    public static final String CALLSIGNS = "callsigns";

    static final int SECRET_BYTES = 32;
    private static final String SECRET = "secret";
    private static final String ISSUERS = "issuers";
    private static final String SIGNATURE_ALGORITHM = "SHA256withECDSA";
    private static final int MAX_ISSUERS = 64;

    private final ClusterName cluster;
    private final X509Certificate certificate;
    private final Optional<PrivateKey> key;
    private final Optional<byte[]> secret;
    private final Optional<byte[]> callsigns;
    private final List<String> issuers;

    private ClusterKey(
            ClusterName cluster,
            X509Certificate certificate,
            Optional<PrivateKey> key,
            Optional<byte[]> secret,
            Optional<byte[]> callsigns,
            List<String> issuers) {
        this.callsigns = callsigns;
        this.cluster = cluster;
        this.certificate = certificate;
        this.key = key;
        this.secret = secret;
        this.issuers = List.copyOf(issuers);
    }

    /// Creates the key of a new installation.
    public static void create(Path directory, ClusterName cluster, Instant now) throws IOException {
        create(directory, cluster, Defaults.LATEST, now);
    }

    /// Creates a new key directory atomically.
    /// @param defaults the defaults for the nodes that join the cluster
    /// @throws IOException if the directory exists, because a key is never overwritten
    public static void create(Path directory, ClusterName cluster, Defaults defaults, Instant now) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS))
            throw new IOException(
                    directory + " already exists and was not changed. To create a key for a new cluster, move"
                            + " this directory away first, or choose another directory with --key DIR");
        KeyPair keys = Certificates.newKeys();
        byte[] secret = RandomBytes.next(SECRET_BYTES);
        writeDirectory(
                directory,
                Map.of(
                        "ca.crt", Pem.of(Certificates.ofCluster(cluster, defaults, keys, now)),
                        "ca.key", Pem.of(keys.getPrivate()),
                        "secret", text(secret)));
    }

    /// Atomically creates the key directory of a node that joined with a token.
    /// @param isClusterSecret true if `secret` is the cluster secret, false if it is only the key for announcements
    /// @param issuers the peer addresses of nodes that can sign certificates
    /// @throws IOException if the directory exists
    static void createJoined(
            Path directory, X509Certificate certificate, byte[] secret, boolean isClusterSecret, List<String> issuers)
            throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) throw new IOException(directory + " already exists");
        writeDirectory(
                directory,
                Map.of(
                        "ca.crt",
                        Pem.of(certificate),
                        isClusterSecret ? SECRET : CALLSIGNS,
                        text(secret),
                        ISSUERS,
                        (String.join("\n", issuers) + "\n").getBytes(StandardCharsets.US_ASCII)));
    }

    /// Atomically creates the directory with the given files. The directory must not exist.
    public static void writeDirectory(Path directory, Map<String, byte[]> files) throws IOException {
        Path fresh = directory.resolveSibling("." + directory.getFileName() + ".new");
        discard(fresh);
        SecretFiles.makeDirectory(fresh);
        for (Map.Entry<String, byte[]> file : files.entrySet())
            AtomicFile.replace(fresh.resolve(file.getKey()), file.getValue());
        Files.move(fresh, directory);
    }

    private static byte[] text(byte[] secret) {
        return (Base64.getEncoder().encodeToString(secret) + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /// @throws IOException if a file is missing, damaged or accessible to other users; the message says what to do
    public static ClusterKey open(Path directory) throws IOException {
        if (!Files.isDirectory(directory))
            throw new IOException(
                    "the cluster key directory " + directory + " does not exist; copy it from another node, or create a"
                            + " key for a new cluster with: carrel init --key " + directory);
        SecretFiles.requirePrivate(directory, "-R u=rwX,go=");
        X509Certificate certificate = certificate(directory.resolve("ca.crt"));
        ClusterName cluster = name(certificate, directory.resolve("ca.crt"));
        if (Files.exists(directory.resolve(ISSUERS), LinkOption.NOFOLLOW_LINKS)) {
            boolean part = Files.exists(directory.resolve(CALLSIGNS), LinkOption.NOFOLLOW_LINKS);
            Optional<byte[]> given = Optional.of(secret(directory.resolve(part ? CALLSIGNS : SECRET)));
            return new ClusterKey(
                    cluster,
                    certificate,
                    Optional.empty(),
                    part ? Optional.empty() : given,
                    part ? given : Optional.empty(),
                    issuers(directory.resolve(ISSUERS)));
        }
        byte[] secret = secret(directory.resolve(SECRET));
        PrivateKey key = key(directory.resolve("ca.key"));
        if (!Pem.matches(key, certificate.getPublicKey()))
            throw new IOException(withRecoveryHint("ca.crt and ca.key in " + directory + " do not match"));
        return new ClusterKey(cluster, certificate, Optional.of(key), Optional.of(secret), Optional.empty(), List.of());
    }

    /// Returns the defaults that the cluster was created with, or empty if its certificate cannot be read.
    public static Optional<Defaults> defaults(Path directory) {
        try {
            var names = certificate(directory.resolve("ca.crt")).getSubjectAlternativeNames();
            if (names != null)
                for (List<?> name : names)
                    if (name.get(1) instanceof String uri && uri.startsWith(Certificates.DEFAULTS_NAME))
                        return Optional.of(Defaults.of(uri.substring(Certificates.DEFAULTS_NAME.length())));
            // COMPAT(0.10.0): The certificate of an older cluster does not name its defaults.
            return Optional.of(Defaults.V0_10);
        } catch (IOException | GeneralSecurityException unreadable) {
            return Optional.empty();
        }
    }

    /// Returns whether this node can issue certificates for itself and other nodes.
    public boolean canSign() {
        return key.isPresent();
    }

    /// Returns the peer addresses (`host:port`) of the nodes that can renew this node's certificate. The list is
    /// empty if this node signs its own certificate.
    public List<String> issuers() {
        return issuers;
    }

    private static List<String> issuers(Path file) throws IOException {
        List<String> lines = new String(SecretFiles.read(file), StandardCharsets.US_ASCII)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .limit(MAX_ISSUERS)
                .toList();
        for (String line : lines)
            if (!line.matches("[!-~]{1,253}:\\d{1,5}"))
                throw new IOException(file + " is damaged; each line must be a node's peer address (host:port)");
        return lines;
    }

    /// Signs a text with the cluster's private key, and returns the signature in Base64.
    ///
    /// @param text must start with a prefix that names its purpose, so that the signature is valid for nothing else
    public String sign(String text) throws IOException {
        try {
            Signature signing = Signature.getInstance(SIGNATURE_ALGORITHM);
            signing.initSign(key());
            signing.update(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(signing.sign());
        } catch (GeneralSecurityException broken) {
            throw new IOException("could not sign with the cluster key: " + broken.getMessage(), broken);
        }
    }

    /// Checks a result of [#sign]. This needs no private key.
    public boolean verifies(String text, String signature) {
        try {
            Signature check = Signature.getInstance(SIGNATURE_ALGORITHM);
            check.initVerify(certificate.getPublicKey());
            check.update(text.getBytes(StandardCharsets.UTF_8));
            return check.verify(Base64.getDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }

    public ClusterName cluster() {
        return cluster;
    }

    /// Returns the files of the key directory for a backup. The result must be kept secret.
    /// @return an empty map if this node lacks the cluster's private key. Without that key, the files cannot set up
    ///     another node
    public Map<String, byte[]> files() throws IOException {
        return key.isEmpty() || secret.isEmpty()
                ? Map.of()
                : Map.of("ca.crt", Pem.of(certificate), "ca.key", Pem.of(key.get()), SECRET, text(secret.get()));
    }

    /// Returns 16 hex digits that distinguish clusters with the same name. The fingerprint is not secret.
    public String fingerprint() {
        return fingerprintOf(certificate).substring(0, 16);
    }

    /// Returns the SHA-256 digest of a certificate, in hexadecimal.
    static String fingerprintOf(X509Certificate certificate) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return HexFormat.of().formatHex(digest);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // A parsed certificate can always be encoded.
        }
    }

    /// Derives a key for one purpose from the cluster secret. Only nodes that may act as gateways have that secret.
    /// The key for `CALLSIGNS` is available on every node.
    /// @return the 32-byte HMAC-SHA256 of the purpose, or empty if this node cannot derive it
    public Optional<byte[]> tryDerive(String purpose) {
        if (secret.isEmpty()) return purpose.equals(CALLSIGNS) ? callsigns : Optional.empty();
        return Optional.of(Digests.hmacSha256(secret.get()).doFinal(purpose.getBytes(StandardCharsets.UTF_8)));
    }

    /// @throws IllegalStateException if this node lacks the secret for this purpose
    public byte[] derive(String purpose) {
        return tryDerive(purpose).orElseThrow(() -> new IllegalStateException("this node has no key for " + purpose));
    }

    X509Certificate certificate() {
        return certificate;
    }

    /// @throws IllegalStateException if this node lacks the private key; see `canSign`
    PrivateKey key() {
        return key.orElseThrow(() -> new IllegalStateException(
                "this node cannot create signatures because it does not have the cluster's private key"));
    }

    /// Returns a copy of the cluster secret for a joining node.
    byte[] secret() {
        return secret.orElseThrow(() -> new IllegalStateException("this node does not have the cluster secret"))
                .clone();
    }

    private static void discard(Path halfMade) throws IOException {
        if (!Files.isDirectory(halfMade, LinkOption.NOFOLLOW_LINKS)) return;
        try (var files = Files.newDirectoryStream(halfMade)) {
            for (Path file : files) Files.delete(file);
        }
        Files.delete(halfMade);
    }

    private static X509Certificate certificate(Path file) throws IOException {
        try {
            return Pem.certificate(SecretFiles.read(file), file);
        } catch (IOException damaged) {
            throw new IOException(withRecoveryHint(String.valueOf(damaged.getMessage())), damaged);
        }
    }

    private static PrivateKey key(Path file) throws IOException {
        try {
            return Pem.key(SecretFiles.read(file), file);
        } catch (IOException damaged) {
            throw new IOException(withRecoveryHint(String.valueOf(damaged.getMessage())), damaged);
        }
    }

    private static byte[] secret(Path file) throws IOException {
        try {
            byte[] secret =
                    Base64.getDecoder().decode(new String(SecretFiles.read(file), StandardCharsets.US_ASCII).strip());
            if (secret.length != SECRET_BYTES)
                throw new IllegalArgumentException("unexpected length: " + secret.length);
            return secret;
        } catch (IllegalArgumentException damaged) {
            throw new IOException(withRecoveryHint(file + " is damaged (" + damaged.getMessage() + ")"), damaged);
        } catch (IOException unread) {
            throw new IOException(withRecoveryHint(String.valueOf(unread.getMessage())), unread);
        }
    }

    private static ClusterName name(X509Certificate certificate, Path file) throws IOException {
        String subject = certificate.getSubjectX500Principal().getName();
        try {
            if (certificate.getBasicConstraints() < 0 || !subject.startsWith("CN="))
                throw new IllegalArgumentException("unexpected subject: " + subject);
            return new ClusterName(subject.substring("CN=".length()));
        } catch (IllegalArgumentException other) {
            throw new IOException(
                    withRecoveryHint(file + " is not a cluster certificate (" + other.getMessage() + ")"), other);
        }
    }

    private static String withRecoveryHint(String what) {
        return what
                + (what.contains("chmod") || what.contains("chown")
                        ? ""
                        : "; copy the whole key directory again from a running node (no data will be lost)");
    }
}
