package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.carrel.cluster.trust.ServerKey.UnusableException;
import org.carrel.support.IssuingAuthority;
import org.carrel.support.fuzz.FuzzTarget;

/// Reads the input as a file with certificates and keys. An accepted pair must get through the review, and must
/// stay the same when Carrel saves it and reads it again.
public final class CertificateFuzzTarget implements FuzzTarget {
    private static final String HOST = "r.lab.example";

    @Override
    public List<byte[]> seeds() throws Exception {
        ServerKey pair = new IssuingAuthority().issue(Instant.now(), 90, HOST);
        byte[] rsaKey = IssuingAuthority.newKeys("RSA", 1024).getPrivate().getEncoded();
        Path file = Files.createTempFile("fuzz", ".crt");
        try {
            return List.of(
                    Files.readAllBytes(writePem(pair, file)),
                    Files.readAllBytes(IssuingAuthority.writePfx(pair, file, "")),
                    pair.chain().getFirst().getEncoded(),
                    CertificateFactory.getInstance("X.509")
                            .generateCertPath(pair.chain())
                            .getEncoded("PKCS7"),
                    pair.key().getEncoded(),
                    PrivateKeyInfo.getInstance(rsaKey)
                            .parsePrivateKey()
                            .toASN1Primitive()
                            .getEncoded());
        } finally {
            Files.delete(file);
        }
    }

    @Override
    public boolean run(byte[] input) throws IOException {
        Path file = Files.write(Files.createTempFile("fuzz", ".crt"), input, StandardOpenOption.APPEND);
        try {
            return isPair(file) || hasKeys(file) || hasCertificates(file);
        } finally {
            Files.delete(file);
        }
    }

    private static boolean isPair(Path file) throws IOException {
        ServerKey pair;
        try {
            pair = ServerKey.read(file, file);
        } catch (UnusableException refused) {
            return false;
        }
        assertThat(new CertificateReview(pair, List.of(HOST), Instant.now()).warnings())
                .noneMatch(warning -> warning.chars().anyMatch(Character::isISOControl));
        assertThat(ServerKey.read(writePem(pair, file), file).chain()).isEqualTo(pair.chain());
        return true;
    }

    private static boolean hasKeys(Path file) {
        try {
            return !new CertificateFile(file, "").keys().isEmpty();
        } catch (UnusableException refused) {
            return false;
        }
    }

    private static boolean hasCertificates(Path file) {
        try {
            return !ServerKey.certificates(file).isEmpty();
        } catch (UnusableException refused) {
            return false;
        }
    }

    private static Path writePem(ServerKey pair, Path file) throws IOException {
        return Files.write(Files.write(file, pair.keyPem()), pair.chainPem(), StandardOpenOption.APPEND);
    }
}
