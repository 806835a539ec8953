package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.assertj.core.api.AbstractThrowableAssert;
import org.carrel.cluster.trust.ServerKey.UnusableException;
import org.carrel.support.PemFiles;
import org.carrel.support.PemFiles.KeyType;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerKeyTest {
    /// The directory of the keys that all tests share, because generating keys is slow.
    @TempDir
    static Path sharedDirectory;

    private static PemFiles first;
    private static PemFiles second;

    @TempDir
    Path directory;

    @BeforeAll
    static void make() throws Exception {
        first = PemFiles.make(sharedDirectory, "a");
        second = PemFiles.make(sharedDirectory, "b");
    }

    @ParameterizedTest
    @CsvSource({"EC_P256", "RSA_2048", "ED25519"})
    void keys_of_all_common_kinds_are_read(KeyType type) throws Exception {
        PemFiles files = PemFiles.make(directory, "a", type, Duration.ofDays(10));
        ServerKey pair = ServerKey.read(files.certificate(), files.key());
        assertThat(pair.chain()).hasSize(1);
        assertThat(pair.expiresAt()).isAfter(Instant.now().plus(Duration.ofDays(8)));
    }

    @Test
    void leaves_out_a_certificate_that_is_not_part_of_the_chain() throws Exception {
        PemFiles files = first.copy(directory);
        PemFiles other = second;
        String both = Files.readString(files.certificate()) + "\n# the next\n" + Files.readString(other.certificate());
        Files.writeString(files.certificate(), both);
        assertThat(ServerKey.read(files.certificate(), files.key()).chain())
                .extracting(it -> it.getSubjectX500Principal().getName())
                .containsExactly("CN=a");
    }

    @Test
    void detects_a_key_that_does_not_match_the_certificate() throws Exception {
        PemFiles files = first.copy(directory);
        PemFiles others = second;
        assertRejected(files.certificate(), others.key()).hasMessageContaining("does not match the certificate in");
        PemFiles rsa = PemFiles.make(directory, "c", KeyType.RSA_2048);
        assertRejected(files.certificate(), rsa.key()).hasMessageContaining("does not match the certificate in");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "|does not contain a private key",
                "hello|does not contain a private key",
                "-----BEGIN PRIVATE KEY-----\\nAAAA\\n-----END PRIVATE KEY-----|is damaged",
                "-----BEGIN PRIVATE KEY-----\\nMIGH|is damaged",
                "-----BEGIN RSA PRIVATE KEY-----\\nMIGH|is damaged"
            })
    void reports_an_unusable_key_with_the_remedy(String text, String expected) throws Exception {
        PemFiles files = first.copy(directory);
        Files.writeString(files.key(), text == null ? "" : text.replace("\\n", "\n"));
        assertRejected(files.certificate(), files.key())
                .hasMessageStartingWith(files.key() + " ")
                .hasMessageContaining(expected);
    }

    @Test
    void reports_an_unusable_certificate() throws Exception {
        PemFiles files = first.copy(directory);
        String whole = Files.readString(files.certificate());
        Files.writeString(files.certificate(), whole.substring(0, whole.length() / 2));
        assertRejected(files.certificate(), files.key()).hasMessageContaining("does not contain a valid certificate");
        Files.writeString(files.certificate(), "");
        assertRejected(files.certificate(), files.key()).hasMessageContaining("does not contain a certificate");
        Files.write(files.certificate(), new byte[1 << 20]);
        assertRejected(files.certificate(), files.key()).hasMessageContaining("too large");
        Files.delete(files.certificate());
        assertRejected(files.certificate(), files.key()).hasMessageContaining("does not exist");
        assertRejected(directory, files.key()).hasMessageContaining("cannot be read");
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertRejected(Path certificate, Path key) {
        return assertThatThrownBy(() -> ServerKey.read(certificate, key)).isInstanceOf(UnusableException.class);
    }
}
