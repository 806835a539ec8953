package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS8EncryptedPrivateKeyInfoBuilder;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEOutputEncryptorBuilder;
import org.carrel.cluster.trust.ServerKey.PasswordException;
import org.carrel.support.IssuingAuthority;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads the files that IT departments send.
class CertificateFileTest {
    private static final String PASSWORD = "secret";

    private static IssuingAuthority authority;
    private static ServerKey issued;

    @TempDir
    Path directory;

    private PemFiles files;

    @BeforeAll
    static void issue() throws Exception {
        authority = new IssuingAuthority();
        issued = authority.issue(IssuingAuthority.newKeys("RSA", 2048), Instant.now(), 90, "r.lab.example");
    }

    @BeforeEach
    void writeFiles() throws IOException {
        files = IssuingAuthority.writePem(issued, directory, "server");
    }

    @Test
    void one_pem_file_can_have_the_key_and_the_chain_in_any_order() throws Exception {
        String text = "Bag Attributes\n" + pem("CERTIFICATE", authority.root.getEncoded())
                + Files.readString(files.key())
                + pem("CERTIFICATE", issued.chain().getLast().getEncoded())
                + Files.readString(files.certificate());
        for (var charset : List.of(StandardCharsets.US_ASCII, StandardCharsets.UTF_16)) {
            Path both = write("both", text.replace("\n", "\r\n").getBytes(charset));
            assertThat(ServerKey.read(both, both).chain()).isEqualTo(chainWithRoot());
        }
    }

    @Test
    void ignores_a_certificate_that_is_commented_out() throws Exception {
        String retired = pem("CERTIFICATE", authority.root.getEncoded()).replaceAll("(?m)^", "# ");
        String advice = "Paste each -----BEGIN CERTIFICATE----- block below.\n";
        Path file = write("edited", retired + advice + Files.readString(files.certificate()));
        assertThat(ServerKey.certificates(file)).isEqualTo(issued.chain());
    }

    @Test
    void reads_files_that_were_joined_without_a_line_break() throws Exception {
        Path file = write("joined", Files.readString(files.key()).strip() + Files.readString(files.certificate()));
        assertThat(ServerKey.read(file, file).chain()).isEqualTo(issued.chain());
    }

    @Test
    void reads_a_certificate_and_a_key_in_der_format() throws Exception {
        X509Certificate own = issued.chain().getFirst();
        Path key = write("key", issued.key().getEncoded());
        assertThat(ServerKey.read(write("own", own.getEncoded()), key).chain()).containsExactly(own);
    }

    @Test
    void reads_a_p7b_file_as_der_or_pem() throws Exception {
        byte[] bundle = CertificateFactory.getInstance("X.509")
                .generateCertPath(chainWithRoot())
                .getEncoded("PKCS7");
        // Windows labels a bundle as a certificate.
        for (Path file : List.of(
                write("der", bundle), write("pem", pem("PKCS7", bundle)), write("windows", pem("CERTIFICATE", bundle))))
            assertThat(ServerKey.read(file, files.key()).chain()).isEqualTo(chainWithRoot());
    }

    @Test
    void reads_a_pfx_file_with_its_password() throws Exception {
        Path pfx = IssuingAuthority.writePfx(issued, directory.resolve("pfx"), PASSWORD);
        assertThat(ServerKey.containsKey(pfx)).isTrue();
        assertNeedsPassword(pfx, pfx);
    }

    @Test
    void reads_a_pfx_file_without_a_password() throws Exception {
        Path pfx = IssuingAuthority.writePfx(issued, directory.resolve("pfx"), "");
        assertThat(ServerKey.read(pfx, pfx).chain()).isEqualTo(issued.chain());
    }

    @Test
    void reads_an_rsa_key_in_the_old_format() throws Exception {
        byte[] pkcs1 = PrivateKeyInfo.getInstance(issued.key().getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();
        Path key = write("old", pem("RSA PRIVATE KEY", pkcs1));
        assertThat(ServerKey.read(files.certificate(), key).keyPem()).isEqualTo(issued.keyPem());
    }

    @Test
    void reads_an_ec_key_in_the_old_format_after_its_parameters() throws Exception {
        ServerKey pair = authority.issue(Instant.now(), 90, "r.lab.example");
        var curve = SECObjectIdentifiers.secp256r1;
        byte[] sec1 =
                new org.bouncycastle.asn1.sec.ECPrivateKey(256, ((ECPrivateKey) pair.key()).getS(), curve).getEncoded();
        Path key = write("old", pem("EC PARAMETERS", curve.getEncoded()) + pem("EC PRIVATE KEY", sec1));
        assertThat(ServerKey.read(write("chain", pair.chainPem()), key).chain()).isEqualTo(pair.chain());
    }

    @Test
    void reads_an_encrypted_key_with_its_password() throws Exception {
        var encryptor = new JcePKCSPBEOutputEncryptorBuilder(PKCS8Generator.AES_256_CBC)
                .setProvider(new BouncyCastleProvider())
                .build(PASSWORD.toCharArray());
        byte[] encrypted = new JcaPKCS8EncryptedPrivateKeyInfoBuilder(issued.key())
                .build(encryptor)
                .getEncoded();
        assertNeedsPassword(files.certificate(), write("locked", pem("ENCRYPTED PRIVATE KEY", encrypted)));
    }

    @Test
    void reads_an_encrypted_key_in_the_old_format_with_its_password() throws Exception {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            var builder = new JcePEMEncryptorBuilder("AES-256-CBC").setProvider(new BouncyCastleProvider());
            writer.writeObject(issued.key(), builder.build(PASSWORD.toCharArray()));
        }
        assertNeedsPassword(files.certificate(), write("locked", text.toString()));
    }

    private static void assertNeedsPassword(Path certificate, Path key) throws IOException {
        assertThatThrownBy(() -> ServerKey.read(certificate, key))
                .isInstanceOf(PasswordException.class)
                .hasMessageContaining("is protected by a password");
        assertThatThrownBy(() -> ServerKey.read(certificate, key, "wrong"))
                .isInstanceOf(PasswordException.class)
                .hasMessageContaining("cannot be opened with this password");
        assertThat(ServerKey.read(certificate, key, PASSWORD).chain()).isEqualTo(issued.chain());
    }

    private static List<X509Certificate> chainWithRoot() {
        return List.of(issued.chain().getFirst(), issued.chain().getLast(), authority.root);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private Path write(String name, byte[] content) throws IOException {
        return Files.write(directory.resolve(name), content);
    }
}
