package org.carrel.gateway.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.cluster.trust.ServerKey.UnusableException;
import org.carrel.support.Await;
import org.carrel.support.IssuingAuthority;
import org.carrel.support.PemFiles;
import org.carrel.support.PemFiles.KeyType;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCertificateTest {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// All tests share the keys in this directory, because generating them is slow.
    @TempDir
    static Path made;

    private static PemFiles first;
    private static PemFiles second;

    @TempDir
    Path directory;

    private PemFiles files;
    private final TestClock clock = new TestClock();

    @BeforeAll
    static void make() throws Exception {
        first = PemFiles.make(made, "first");
        second = PemFiles.make(made, "second");
    }

    @BeforeEach
    void copy() throws Exception {
        files = first.copy(directory);
    }

    @Test
    void reloads_the_certificate_and_key_when_both_files_are_replaced() throws Exception {
        try (FileCertificate certificate = open()) {
            SslContext before = certificate.context();
            second.replace(files);
            Await.until("the new pair is in use", () -> certificate.context() != before);
            assertThat(certificate.activeAlerts()).isEmpty();
        }
    }

    @Test
    void keeps_the_current_certificate_if_the_new_files_are_invalid() throws Exception {
        try (FileCertificate certificate = open()) {
            SslContext before = certificate.context();
            Files.writeString(files.key(), "gone wrong");
            Await.until("the fault is told", () -> !certificate.activeAlerts().isEmpty());
            assertThat(certificate.activeAlerts().getFirst().what())
                    .contains(
                            "the current certificate stays in use", files.key().toString());
            assertThat(certificate.context()).isSameAs(before);
            second.replace(files);
            Await.until("the mended pair is in use", () -> certificate.context() != before);
            assertThat(certificate.activeAlerts()).isEmpty();
        }
    }

    @Test
    void reports_a_missing_file_until_it_reappears() throws Exception {
        try (FileCertificate certificate = open()) {
            byte[] bytes = Files.readAllBytes(files.certificate());
            Files.delete(files.certificate());
            Await.until("the fault is told", () -> !certificate.activeAlerts().isEmpty());
            Files.write(files.certificate(), bytes);
            Await.until("it is over", () -> certificate.activeAlerts().isEmpty());
        }
    }

    @Test
    void warns_about_a_certificate_that_expires_within_two_weeks() throws Exception {
        PemFiles soon = PemFiles.make(directory, "soon", KeyType.EC_P384, Duration.ofDays(10));
        try (FileCertificate certificate =
                FileCertificate.open(soon.certificate(), soon.key(), InstantSource.system())) {
            assertThat(certificate.activeAlerts().getFirst().what()).contains("expires at");
        }
    }

    @Test
    void fails_to_open_without_a_valid_certificate_and_key() {
        assertThatThrownBy(() -> FileCertificate.open(files.key(), files.key(), InstantSource.system()))
                .isInstanceOf(UnusableException.class);
    }

    @Test
    void keeps_a_valid_certificate_if_the_new_one_has_expired_or_has_another_name() throws Exception {
        replaceWith(-1, "r.lab.example");
        try (FileCertificate certificate = openForHost()) {
            ServerKey before = certificate.pair();
            replaceWith(-91, "r.lab.example");
            awaitRefusal(certificate, "expired at");
            replaceWith(-1, "other.lab.example");
            awaitRefusal(certificate, "does not cover r.lab.example");
            assertThat(certificate.pair()).isSameAs(before);
        }
    }

    @Test
    void loads_a_certificate_that_arrived_early_when_it_becomes_valid() throws Exception {
        replaceWith(-1, "r.lab.example");
        try (FileCertificate certificate = openForHost()) {
            ServerKey early = replaceWith(1, "r.lab.example");
            awaitRefusal(certificate, "not valid before");
            clock.advance(Duration.ofDays(2));
            Await.until("it is in use", () -> certificate.pair().chain().equals(early.chain()));
            assertThat(certificate.activeAlerts()).isEmpty();
        }
    }

    @Test
    void starts_with_an_expired_certificate_and_raises_an_alert() throws Exception {
        replaceWith(-91, "r.lab.example");
        try (FileCertificate certificate = openForHost()) {
            assertThat(certificate.activeAlerts()).extracting(Alert::key).containsExactly("certificate.expired");
        }
    }

    @Test
    void a_restart_keeps_a_valid_certificate_until_the_files_are_acceptable() throws Exception {
        ServerKey valid = replaceWith(-1, "r.lab.example");
        openForHost().close();
        replaceWith(-91, "r.lab.example");
        assertRestartKeeps(valid, "expired at");
        replaceWith(-1, "other.lab.example");
        assertRestartKeeps(valid, "does not cover r.lab.example");
        Files.writeString(files.key(), "gone wrong");
        assertRestartKeeps(valid, "does not contain a private key");
        ServerKey renewed = replaceWith(-1, "r.lab.example");
        try (FileCertificate certificate = openForHost()) {
            assertThat(certificate.pair().chain()).isEqualTo(renewed.chain());
        }
    }

    @Test
    void a_restart_keeps_the_certificate_of_the_last_reload() throws Exception {
        replaceWith(-1, "r.lab.example");
        ServerKey renewed;
        try (FileCertificate _ = openForHost()) {
            renewed = replaceWith(-1, "r.lab.example");
            Await.until(
                    "the copy is renewed",
                    () -> ServerKey.certificates(copyInUse()).equals(renewed.chain()));
        }
        replaceWith(-91, "r.lab.example");
        assertRestartKeeps(renewed, "expired at");
    }

    @Test
    void an_expired_copy_does_not_replace_unusable_files() throws Exception {
        replaceWith(-91, "r.lab.example");
        openForHost().close();
        Files.writeString(files.key(), "gone wrong");
        assertThatThrownBy(this::openForHost).isInstanceOf(UnusableException.class);
    }

    private void assertRestartKeeps(ServerKey pair, String reason) throws Exception {
        try (FileCertificate certificate = openForHost()) {
            assertThat(certificate.pair().chain()).isEqualTo(pair.chain());
            awaitRefusal(certificate, reason);
        }
    }

    private Path copyInUse() {
        return directory.resolve("in-use.pem");
    }

    /// The new certificate is valid for 90 days.
    private ServerKey replaceWith(int daysUntilStart, String name) throws Exception {
        ServerKey pair = new IssuingAuthority().issue(clock.instant().plus(daysUntilStart, ChronoUnit.DAYS), 90, name);
        IssuingAuthority.writePem(pair, directory, "next").replace(files);
        return pair;
    }

    private static void awaitRefusal(FileCertificate certificate, String reason) throws Exception {
        Await.until(
                "an alert says " + reason,
                () -> certificate.activeAlerts().stream()
                        .filter(alert -> alert.key().equals("certificate.not-reloaded"))
                        .anyMatch(alert -> alert.what().contains(reason)));
    }

    private FileCertificate openForHost() throws UnusableException {
        List<String> hosts = List.of("r.lab.example");
        return FileCertificate.open(
                files.certificate(), files.key(), Optional.of(copyInUse()), hosts, hosts, clock, POLL_INTERVAL);
    }

    private FileCertificate open() throws UnusableException {
        return FileCertificate.open(
                files.certificate(),
                files.key(),
                Optional.empty(),
                List.of(),
                List.of(),
                InstantSource.system(),
                POLL_INTERVAL);
    }
}
