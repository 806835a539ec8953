package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.base.Alert;
import org.carrel.support.IssuingAuthority;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateReviewTest {
    private static final Instant NOW = Instant.parse("2030-06-01T00:00:00Z");
    private static final String HOST = "r.lab.example";
    private static final String WILDCARD = "*.r-content.example";

    private static IssuingAuthority authority;

    @BeforeAll
    static void createAuthority() throws Exception {
        authority = new IssuingAuthority();
    }

    @ParameterizedTest
    @CsvSource({
        "365, 29, ''",
        "365, 27, certificate.expiring",
        "90, 25, ''",
        "90, 21, certificate.expiring",
        "45, 15, ''",
        "5, 5, certificate.expiring",
        "90, -1, certificate.expired",
        "90, 91, certificate.not-yet-valid"
    })
    void warns_weeks_before_the_expiry_but_after_renewal_tools_act(int days, int left, String key) throws Exception {
        ServerKey pair = authority.issue(NOW.minus(Duration.ofDays(days - left)), days, HOST, WILDCARD);
        List<String> keys = review(pair).findings().stream().map(Alert::key).toList();
        assertThat(String.join(" ", keys)).isEqualTo(key);
    }

    @Test
    void a_wildcard_covers_exactly_one_label() throws Exception {
        assertThat(review(authority.issue(NOW, 90, "*.LAB.example", WILDCARD)).warnings())
                .isEmpty();
        assertThat(review(authority.issue(NOW, 90, "*.example")).warnings().getFirst())
                .contains("does not cover r.lab.example, *.r-content.example");
    }

    @Test
    void names_a_missing_issuer() throws Exception {
        ServerKey whole = authority.issue(NOW, 90, HOST, WILDCARD);
        ServerKey alone = new ServerKey(whole.key(), whole.chain().subList(0, 1));
        assertThat(review(alone).warnings().getFirst()).contains("lacks the issuer \"CN=Test-Intermediate\"");
    }

    @Test
    void warns_about_a_short_key() throws Exception {
        ServerKey pair = authority.issue(IssuingAuthority.newKeys("RSA", 1024), NOW, 90, HOST, WILDCARD);
        assertThat(review(pair).findings()).extracting(Alert::key).containsExactly("certificate.key-unsupported");
    }

    @Test
    void only_a_certificate_that_browsers_accept_replaces_one_that_they_accept() throws Exception {
        ServerKey valid = authority.issue(NOW, 90, HOST, WILDCARD);
        ServerKey expired = authority.issue(NOW.minus(Duration.ofDays(91)), 90, HOST, WILDCARD);
        ServerKey otherName = authority.issue(NOW, 90, "other.lab.example", WILDCARD);
        assertThat(review(expired).mayReplace(valid, List.of(HOST))).isFalse();
        assertThat(review(otherName).mayReplace(valid, List.of(HOST))).isFalse();
        assertThat(review(authority.issue(NOW, 5, HOST)).mayReplace(valid, List.of(HOST)))
                .isTrue();
        assertThat(review(otherName).mayReplace(expired, List.of(HOST))).isTrue();
        assertThat(review(otherName).mayReplace(otherName, List.of(HOST))).isTrue();
    }

    @Test
    void a_certificate_for_the_content_host_alone_does_not_replace_that_of_the_portal() throws Exception {
        String editors = "e.lab.example";
        var review = new CertificateReview(authority.issue(NOW, 90, editors), List.of(HOST, editors), NOW);
        assertThat(review.mayReplace(authority.issue(NOW, 90, HOST), List.of(HOST)))
                .isFalse();
    }

    private static CertificateReview review(ServerKey pair) {
        return new CertificateReview(pair, List.of(HOST, WILDCARD), NOW);
    }
}
