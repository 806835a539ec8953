package org.carrel.feature.acme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.config.SettingsFixture;
import org.carrel.feature.acme.AcmeSettings;
import org.carrel.feature.acme.CertificateAuthority;
import org.carrel.feature.acme.CertificateAuthority.RenewalWindow;
import org.carrel.feature.acme.CertificateAuthorityContract;
import org.carrel.gateway.context.HttpChallenges;
import org.carrel.support.Needs;
import org.carrel.support.Pebble;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Session;

@Needs(Needs.Thing.PEBBLE)
class AcmeClientTest extends CertificateAuthorityContract {
    @TempDir
    static Path shared;

    @TempDir
    Path directory;

    private static HttpServer web;
    private static Pebble pebble;

    @BeforeAll
    static void start() throws Exception {
        web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        web.start();
        pebble = Pebble.start(shared, web.getAddress().getPort(), Duration.ofHours(1));
    }

    @AfterAll
    static void stop() throws Exception {
        web.stop(0);
        pebble.close();
    }

    @BeforeEach
    void serveResponses() {
        web.createContext(HttpChallenges.PATH_PREFIX, exchange -> {
            try (exchange) {
                String token = exchange.getRequestURI().getPath().substring(HttpChallenges.PATH_PREFIX.length());
                exchange.sendResponseHeaders(served.containsKey(token) ? 200 : 404, 0);
                exchange.getResponseBody().write(served.getOrDefault(token, "").getBytes(StandardCharsets.US_ASCII));
            }
        });
    }

    @AfterEach
    void removeResponses() {
        web.removeContext(HttpChallenges.PATH_PREFIX);
    }

    @Override
    protected CertificateAuthority authority() throws IOException {
        return CertificateAuthority.of(settings(pebble.settingsYaml()));
    }

    @Test
    void the_hook_can_validate_the_portal_and_its_record_is_removed() throws Exception {
        ServerKey issued = order(with(pebble, "challenge: dns, email: it@lab.example"), "internal.example");
        assertThat(served).isEmpty();
        issued.chain()
                .getLast()
                .verify(ServerKey.certificates(pebble.rootFile()).getFirst().getPublicKey());
        assertThat(issued.expiresAt()).isBetween(Instant.now(), Instant.now().plus(Duration.ofHours(1)));
        assertThat(pebble.output()).containsPattern("Removed .*_acme-challenge.internal.example");
    }

    @Test
    void a_host_that_the_wildcard_covers_is_not_ordered_separately() throws Exception {
        List<String> names = List.of("r.both.example", "both.example", "a.b.both.example", "*.both.example");
        ServerKey issued = authority().order(account, names, served::putAll);
        assertThat(issued.chain().getFirst().getSubjectAlternativeNames())
                .<Object>extracting(name -> name.get(1))
                .containsExactlyInAnyOrder("both.example", "a.b.both.example", "*.both.example");
    }

    @Test
    void a_missing_dns_record_is_named() {
        String idleHook = pebble.settingsYaml().replace(pebble.dnsHook().toString(), "/bin/true");
        assertThatThrownBy(() -> order(idleHook, WILDCARD))
                .hasMessageContainingAll(
                        "could not validate " + WILDCARD, "_acme-challenge.content.example", "dns-wait");
    }

    @Test
    void a_rejected_name_is_explained() {
        assertThatThrownBy(() -> order(pebble.settingsYaml(), Pebble.BLOCKED_NAME))
                .hasMessageContainingAll(Pebble.BLOCKED_NAME, "Remove the name");
    }

    @Test
    void an_authority_with_an_untrusted_certificate_is_refused() {
        String otherCa = pebble.settingsYaml()
                .replace(pebble.caFile().toString(), pebble.rootFile().toString());
        assertThatThrownBy(() -> order(otherCa, HOST))
                .hasMessageContainingAll("unknown certificate authority", "ca-file");
    }

    @Test
    void an_external_account_needs_its_key_and_skips_validated_names() throws Exception {
        try (Pebble university =
                Pebble.startWithExternalAccount(directory, web.getAddress().getPort())) {
            String binding = "key-id: " + Pebble.KEY_ID + ", hmac-key-file: ";
            Path wrongKey = Files.writeString(directory.resolve("wrong"), "A".repeat(43));
            assertThatThrownBy(() -> order(university.settingsYaml(), HOST))
                    .hasMessageContaining("Ask the authority for an external account");
            assertThatThrownBy(() -> order(with(university, binding + wrongKey), HOST))
                    .hasMessageContainingAll("refused the account", "hmac-key-file");

            order(with(university, binding + university.hmacKeyFile()), HOST);
            served.clear();
            order(with(university, binding + university.hmacKeyFile()), HOST);
            assertThat(served).isEmpty();
        }
    }

    /// The scenario supplies a newer pebble, because that of Debian 12 has no renewal information.
    @Test
    @LongScenario("certificate-renewal")
    void the_renewal_window_moves_into_the_past_when_a_certificate_is_revoked() throws Exception {
        X509Certificate issued = order(pebble.settingsYaml(), HOST).chain().getFirst();
        RenewalWindow window = authority().renewalWindow(issued).orElseThrow();
        assertThat(window.end()).isInTheFuture();
        assertThat(window.retryAfter().orElseThrow()).isInTheFuture();

        Session session = new AuthorityConnections(new OutboundHttp(Optional.of(pebble.caFile())))
                .openSession(pebble.directory());
        Certificate.revoke(
                new AccountBuilder().useKeyPair(account).onlyExisting().createLogin(session), issued, null);
        assertThat(authority().renewalWindow(issued).orElseThrow().end()).isInThePast();
    }

    private static String with(Pebble authority, String more) {
        return authority.settingsYaml().replace("}", ", " + more + "}");
    }

    private ServerKey order(String acme, String name) throws Exception {
        return new AcmeClient(settings(acme)).order(account, List.of(name), served::putAll);
    }

    private AcmeSettings settings(String acme) {
        return new SettingsFixture(directory)
                .file("hosts: [" + HOST + "]\ntls: {acme: " + acme + "}")
                .settings()
                .of(AcmeSettings.SECTION)
                .orElseThrow();
    }
}
