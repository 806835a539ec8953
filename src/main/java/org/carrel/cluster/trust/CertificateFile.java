package org.carrel.cluster.trust;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.cluster.trust.ServerKey.PasswordException;
import org.carrel.cluster.trust.ServerKey.UnusableException;

/// Finds the certificates and private keys in a PEM, DER, P7B (PKCS #7) or PFX (PKCS #12) file. The content
/// decides the format, because the same file extensions are used for several formats.
final class CertificateFile {
    /// About five times the size of a chain of ten certificates with long keys.
    private static final long MAX_FILE_BYTES = 256 << 10;
    /// Each key is tried with each certificate, so further keys are ignored.
    private static final int MAX_KEYS = 4;

    private static final byte DER_SEQUENCE = 0x30;
    private static final int PFX_VERSION = 3;
    /// The groups are the label, the body and the last line, which a truncated file lacks (RFC 7468).
    private static final Pattern PEM_BLOCK =
            Pattern.compile("-----BEGIN ([^-]++)-----((?:[^-]++|-(?!-))*+)(-----END \\1-----)?");

    private static final Pattern CERTIFICATE_LABEL = Pattern.compile(".*CERTIFICATE|PKCS ?#?7.*|CMS");

    private final Path file;
    private final String password;
    private final byte[] bytes;
    private final List<MatchResult> blocks;

    /// @param password empty if there is none
    CertificateFile(Path file, String password) throws UnusableException {
        this.file = file;
        this.password = password;
        this.bytes = read(file);
        // Without its byte order mark and its zero bytes, a file that Windows saved as UTF-16 is ASCII.
        String text = new String(bytes, StandardCharsets.ISO_8859_1).replaceAll("[^\\x01-\\x7f]", "");
        this.blocks = PEM_BLOCK
                .matcher(text)
                .results()
                .filter(block -> isKey(block) || startsLine(text, block.start()))
                .toList();
    }

    /// A certificate that is commented out must not be served or trusted. A dash precedes a block if files
    /// without a final line break were joined.
    private static boolean startsLine(String text, int index) {
        return index == 0 || "\r\n-".indexOf(text.charAt(index - 1)) >= 0;
    }

    private static boolean isKey(MatchResult block) {
        return block.group(1).endsWith("PRIVATE KEY");
    }

    /// Returns at least one certificate, in the order of the file.
    List<X509Certificate> certificates() throws UnusableException {
        List<Certificate> found = new ArrayList<>();
        try {
            if (isPfx()) {
                KeyStore store = openPfx();
                for (String alias : Collections.list(store.aliases())) {
                    Certificate[] chain = store.getCertificateChain(alias);
                    if (chain != null) found.addAll(List.of(chain));
                    else if (store.isCertificateEntry(alias)) found.add(store.getCertificate(alias));
                }
            } else if (isDer()) found.addAll(parseCertificates(bytes));
            for (MatchResult block : blocks)
                if (CERTIFICATE_LABEL.matcher(block.group(1)).matches()) found.addAll(parseCertificates(decode(block)));
        } catch (GeneralSecurityException | RuntimeException broken) {
            throw new UnusableException(file, "does not contain a valid certificate: " + broken.getMessage());
        }
        if (found.isEmpty())
            throw new UnusableException(file, "does not contain a certificate in PEM, DER, P7B or PFX format");
        return found.stream().distinct().map(X509Certificate.class::cast).toList();
    }

    /// Returns whether the file seems to contain a private key. This needs no password.
    boolean hasKey() {
        return isPfx() || !keyBlocks().isEmpty();
    }

    /// Returns at least one private key, in unencrypted PKCS #8 format.
    List<byte[]> keys() throws UnusableException {
        List<byte[]> found = new ArrayList<>();
        var failure = new UnusableException(file, "does not contain a private key in PEM, DER or PFX format");
        if (isPfx()) found.addAll(keysOfPfx());
        else if (isDer()) toPkcs8(bytes).ifPresent(found::add);
        for (MatchResult block : keyBlocks()) {
            try {
                found.add(keyOf(block));
            } catch (UnusableException unusable) {
                failure = unusable; // Another block may have the key.
            }
        }
        if (found.isEmpty()) throw failure;
        return found.stream().limit(MAX_KEYS).toList();
    }

    private List<MatchResult> keyBlocks() {
        return blocks.stream().filter(CertificateFile::isKey).toList();
    }

    private byte[] keyOf(MatchResult block) throws UnusableException {
        try {
            if (block.group(2).contains("ENCRYPTED")) return decryptOldFormat(block.group());
            Optional<byte[]> key = toPkcs8(decode(block));
            if (key.isPresent()) return key.get();
        } catch (IllegalArgumentException _) {
            // The message below also fits a truncated block.
        }
        throw new UnusableException(file, "contains a private key that is damaged or has an unknown format");
    }

    /// The first two fields show the format: PKCS #8 (RFC 5958), PKCS #1 (RFC 8017) or SEC 1 (RFC 5915).
    private Optional<byte[]> toPkcs8(byte[] der) throws UnusableException {
        Optional<ASN1Sequence> parsed = sequence(der);
        if (parsed.isEmpty()) return Optional.empty();
        ASN1Sequence key = parsed.get();
        Object second = key.getObjectAt(1);
        if (!(key.getObjectAt(0) instanceof ASN1Integer))
            return second instanceof ASN1OctetString ? Optional.of(decrypt(der)) : Optional.empty();
        if (second instanceof ASN1Sequence) return Optional.of(der);
        try {
            AlgorithmIdentifier algorithm = second instanceof ASN1Integer
                    ? new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE)
                    : new AlgorithmIdentifier(
                            X9ObjectIdentifiers.id_ecPublicKey,
                            ECPrivateKey.getInstance(key).getParametersObject());
            return Optional.of(new PrivateKeyInfo(algorithm, key).getEncoded());
        } catch (IOException | RuntimeException damaged) {
            return Optional.empty();
        }
    }

    /// Uses Bouncy Castle's provider, because the JDK cannot read the Triple DES that `openssl req` writes.
    private byte[] decrypt(byte[] der) throws PasswordException {
        if (password.isEmpty()) throw passwordFailure();
        try {
            return new PKCS8EncryptedPrivateKeyInfo(der)
                    .decryptPrivateKeyInfo(new JceOpenSSLPKCS8DecryptorProviderBuilder()
                            .setProvider(new BouncyCastleProvider())
                            .build(password.toCharArray()))
                    .getEncoded();
        } catch (IOException | OperatorCreationException | PKCSException | RuntimeException undecryptable) {
            throw passwordFailure();
        }
    }

    private byte[] decryptOldFormat(String pem) throws PasswordException {
        try (PEMParser parser = new PEMParser(new StringReader(pem))) {
            return ((PEMEncryptedKeyPair) parser.readObject())
                    .decryptKeyPair(new BcPEMDecryptorProvider(password.toCharArray()))
                    .getPrivateKeyInfo()
                    .getEncoded();
        } catch (IOException | RuntimeException undecryptable) {
            throw passwordFailure();
        }
    }

    private List<byte[]> keysOfPfx() throws UnusableException {
        List<byte[]> found = new ArrayList<>();
        try {
            KeyStore store = openPfx();
            for (String alias : Collections.list(store.aliases()))
                if (store.isKeyEntry(alias))
                    found.add(store.getKey(alias, password.toCharArray()).getEncoded());
        } catch (UnrecoverableKeyException undecryptable) {
            throw passwordFailure();
        } catch (GeneralSecurityException | RuntimeException broken) {
            throw new UnusableException(file, "is not a usable PFX file: " + broken.getMessage());
        }
        return found;
    }

    private KeyStore openPfx() throws UnusableException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(bytes), password.toCharArray());
            return store;
        } catch (IOException | RuntimeException failed) {
            if (failed.getCause() instanceof UnrecoverableKeyException) throw passwordFailure();
            throw new UnusableException(file, "is not a usable PFX file: " + failed.getMessage());
        }
    }

    private PasswordException passwordFailure() {
        if (!password.isEmpty()) return new PasswordException(file, "cannot be opened with this password");
        return new PasswordException(
                file,
                "is protected by a password; import the file with `carrel setup --https files`, or remove the"
                        + " password with: openssl " + (isPfx() ? "pkcs12 -nodes" : "pkey") + " -in " + file
                        + " -out NEW");
    }

    private boolean isDer() {
        return blocks.isEmpty() && bytes.length > 0 && bytes[0] == DER_SEQUENCE;
    }

    /// A PFX file starts with its version (RFC 7292, section 4).
    private boolean isPfx() {
        return isDer()
                && sequence(bytes)
                        .filter(it -> it.getObjectAt(0) instanceof ASN1Integer version && version.hasValue(PFX_VERSION))
                        .isPresent();
    }

    /// Returns the ASN.1 sequence at the start of the data, if it has at least two fields.
    private static Optional<ASN1Sequence> sequence(byte[] der) {
        try (ASN1InputStream in = new ASN1InputStream(der)) {
            return in.readObject() instanceof ASN1Sequence fields && fields.size() >= 2
                    ? Optional.of(fields)
                    : Optional.empty();
        } catch (IOException | RuntimeException damaged) {
            return Optional.empty();
        }
    }

    /// The JDK's factory reads both certificates and PKCS #7 bundles.
    private static List<Certificate> parseCertificates(byte[] der) throws CertificateException {
        return new ArrayList<Certificate>(
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)));
    }

    private static byte[] decode(MatchResult block) {
        if (block.group(3) == null) throw new IllegalArgumentException("a PEM block has no END line");
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static byte[] read(Path file) throws UnusableException {
        try {
            if (Files.size(file) <= MAX_FILE_BYTES) return Files.readAllBytes(file);
        } catch (NoSuchFileException none) {
            throw new UnusableException(file, "does not exist");
        } catch (AccessDeniedException denied) {
            throw new UnusableException(file, FileAccessProbe.explainDenial(file));
        } catch (IOException broken) {
            throw new UnusableException(file, "cannot be read: " + broken.getMessage());
        }
        throw new UnusableException(file, "is too large for a certificate or key file");
    }
}
