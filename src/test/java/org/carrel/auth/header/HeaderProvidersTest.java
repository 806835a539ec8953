package org.carrel.auth.header;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.ProxyClaims.AssertedIdentity;
import org.carrel.config.HeaderSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderProvidersTest {
    private static final ProviderId PROXY = new ProviderId("proxy");

    private final HeaderProviders providers = new HeaderProviders(List.of(new ProviderSettings(
            PROXY,
            "Lab account",
            new GroupMapping(Map.of("stats", Set.of("Staff"))),
            new HeaderSettings(
                    "X-User", "X-Groups", List.of(AddressRange.of(new byte[] {10, 0, 0, 7}, 32)), Optional.empty()))));

    private static TestRequest from(String address) {
        return TestRequest.get("/").from(InetAddress.ofLiteral(address));
    }

    private Optional<Claims> claims(TestRequest request) {
        return providers.of(request).map(AssertedIdentity::claims);
    }

    @Test
    void reads_the_user_and_mapped_groups_from_a_trusted_proxy() {
        TestRequest request = from("10.0.0.7").with("x-user", "Ada").with("X-Groups", "staff, others;more");
        assertThat(claims(request))
                .contains(new Claims(new Subject(PROXY, "Ada"), "Ada", Optional.of(Set.of("staff"))));
        assertThat(claims(from("10.0.0.7").with("X-User", "Ada")))
                .contains(new Claims(new Subject(PROXY, "Ada"), "Ada", Optional.of(Set.of())));
    }

    @Test
    void ignores_headers_from_an_untrusted_address() {
        assertThat(claims(from("10.0.0.8").with("X-User", "ada").with("X-Forwarded-For", "10.0.0.7")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "(null)"})
    void a_blank_or_null_user_header_identifies_no_user(String headerValue) {
        assertThat(claims(from("10.0.0.7").with("X-User", headerValue))).isEmpty();
    }

    @Test
    void ignores_duplicate_headers_because_one_may_come_from_the_browser() {
        assertThat(claims(from("10.0.0.7").with("X-User", "ada").with("x-user", "ben")))
                .isEmpty();
        assertThat(claims(from("10.0.0.7")
                        .with("X-User", "ada")
                        .with("X-Groups", "staff")
                        .with("X-Groups", "staff")))
                .hasValueSatisfying(it -> assertThat(it.groups()).contains(Set.of()));
    }

    @Test
    void a_name_may_have_umlauts_and_blanks() {
        String sent = new String("Jörg Müller".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        assertThat(claims(from("10.0.0.7").with("X-User", sent)))
                .contains(new Claims(
                        new Subject(PROXY, "J%C3%B6rg%20M%C3%BCller"), "Jörg Müller", Optional.of(Set.of())));
        assertThat(claims(from("10.0.0.7").with("X-User", "a%20b"))
                        .orElseThrow()
                        .subject())
                .isNotEqualTo(claims(from("10.0.0.7").with("X-User", "a b"))
                        .orElseThrow()
                        .subject());
    }
}
