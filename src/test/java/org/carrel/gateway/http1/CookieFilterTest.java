package org.carrel.gateway.http1;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CookieFilterTest {
    private final UrlMapping ownOrigin = new UrlMapping("", true, true, "http", "id.localhost:8080", false);
    private final UrlMapping stripped = new UrlMapping("/s/id", true, false, "http", "10.0.0.1:8080", false);
    private final UrlMapping kept = new UrlMapping("/s/id", false, false, "http", "10.0.0.1:8080", true);

    @Test
    void removes_carrels_cookies_and_keeps_the_others() {
        assertThat(without("a=b; carrel_session=x; __Host-carrel_portal=y; c=d; __Secure-Carrel_z=1"))
                .isEqualTo("a=b; c=d");
        assertThat(without("carrel_a=b")).isEmpty();
        assertThat(without("xcarrel_a=b")).isEqualTo("xcarrel_a=b");
    }

    @Test
    void an_app_cannot_set_a_carrel_cookie_under_any_spelling() {
        for (String value : new String[] {
            "carrel_user=x; Path=/",
            "CARREL_user=x",
            "__Host-carrel_user=x",
            "=carrel_user=x",
            "carrel_user",
            "",
            " ;Path=/"
        }) assertThat(rewritten(value, ownOrigin)).as(value).isEmpty();
    }

    @Test
    void removes_any_domain_attribute() {
        for (String domain :
                new String[] {"domain=localhost", "Domain = .example", "Domain=id.localhost", "DOMAIN", "domain="})
            assertThat(rewritten("a=b; " + domain + "; HttpOnly", ownOrigin))
                    .as(domain)
                    .contains("a=b; HttpOnly");
        assertThat(rewritten("a=b; Path=/; Domain=.example", stripped)).contains("a=b; Path=/s/id/");
    }

    @Test
    void in_path_mode_secure_and_host_prefixed_cookies_return_under_their_original_names() {
        assertThat(rewritten("__Secure-a=b; Secure", stripped)).contains("__Secure-a=b; Secure");
        String lent = rewritten("__Host-a=b; Path=/; Secure", stripped).orElseThrow();
        assertThat(lent).isEqualTo("__Secure-carrel_host-a=b; Secure; Path=/s/id/");
        assertThat(CookieFilter.filterCookies("x=y; " + lent.substring(0, lent.indexOf(';')), stripped, Set.of()))
                .isEqualTo("x=y; __Host-a=b");
    }

    @Test
    void a_host_prefixed_cookie_cannot_be_forged_through_its_alias() {
        assertThat(without("__Secure-carrel_host-a=b"))
                .as("a sibling could have set it")
                .isEmpty();
        assertThat(CookieFilter.filterCookies("__Secure-carrel_host-carrel_portal=b", stripped, Set.of()))
                .isEmpty();
        assertThat(CookieFilter.filterCookies("__Secure-carrel_host-user=b", stripped, Set.of("__host-user")))
                .isEmpty();
        assertThat(rewritten("__Secure-carrel_host-a=b", stripped)).isEmpty();
    }

    @Test
    void on_its_own_origin_a_cookie_stays_as_it_is() {
        assertThat(rewritten("a=b; Path=/; HttpOnly", ownOrigin))
                .contains("a=b; Path=/; HttpOnly".replace("Path=/; HttpOnly", "Path=/; HttpOnly"));
        assertThat(rewritten("__Host-a=b; Path=/", ownOrigin)).contains("__Host-a=b; Path=/");
    }

    @Test
    void in_path_mode_a_cookie_is_restricted_to_the_session_path() {
        assertThat(rewritten("_xsrf=b; Path=/; Secure", kept)).contains("_xsrf=b; Secure; Path=/s/id/");
        assertThat(rewritten("a=b; Path=/s/id/x", kept)).contains("a=b; Path=/s/id/x");
        assertThat(rewritten("a=b; Path=/x", stripped)).contains("a=b; Path=/s/id/x");
        assertThat(rewritten("a=b; Path=/s/id2/", kept)).contains("a=b; Path=/s/id/");
        assertThat(rewritten("a=b; Path=/x; Path=/", stripped)).contains("a=b; Path=/s/id/");
    }

    @Test
    void does_not_add_the_prefix_to_a_path_that_already_has_it() {
        assertThat(rewritten("port-token=b; path=/s/id", stripped)).contains("port-token=b; Path=/s/id");
        assertThat(rewritten("a=b; Path=/s/id", kept)).contains("a=b; Path=/s/id");
        assertThat(rewritten("a=b; Path=/s/id2", stripped)).contains("a=b; Path=/s/id/s/id2");
        for (String there : new String[] {"/s/id", "/s/id?a=/", "/s/id#a"})
            assertThat(stripped.rewriteLocation(there)).isEqualTo(there);
    }

    @Test
    void rewrites_redirects_to_the_public_address() {
        assertThat(stripped.rewriteLocation("/login?next=/")).isEqualTo("/s/id/login?next=/");
        assertThat(stripped.rewriteLocation("/s/id/login")).isEqualTo("/s/id/login");
        assertThat(stripped.rewriteLocation("login")).isEqualTo("login");
        assertThat(stripped.rewriteLocation("http://localhost:3838/x")).isEqualTo("http://10.0.0.1:8080/s/id/x");
        assertThat(stripped.rewriteLocation("http://10.0.0.1:8080/x")).isEqualTo("http://10.0.0.1:8080/s/id/x");
        assertThat(stripped.rewriteLocation("//10.0.0.1:8080?a")).isEqualTo("http://10.0.0.1:8080/s/id/?a");
        assertThat(kept.rewriteLocation("/s/id/tree?")).isEqualTo("/s/id/tree?");
        assertThat(kept.rewriteLocation("http://localhost/s/id/tree")).isEqualTo("http://10.0.0.1:8080/s/id/tree");
        assertThat(ownOrigin.rewriteLocation("/x")).isEqualTo("/x");
        for (String away : new String[] {"https://example.org/", "http://localhost@evil.example/", "//evil.example/x"})
            assertThat(stripped.rewriteLocation(away)).isEqualTo(away);
    }

    @Test
    void withheld_cookies_are_blocked_in_both_directions_under_any_spelling() {
        Set<String> withheld = CookieFilter.normalizeNames(Set.of("user-id", "CSRF-token"));
        assertThat(CookieFilter.filterCookies(
                        "a=b; user-id=ann; USER-ID =bob; csrf-Token=1; user-id2=c", ownOrigin, withheld))
                .isEqualTo("a=b; user-id2=c");
        for (String value : new String[] {"user-id=x; Path=/", "User-Id =x", "csrf-token=y"})
            assertThat(CookieFilter.rewriteSetCookie(value, ownOrigin, withheld))
                    .as(value)
                    .isEmpty();
        assertThat(CookieFilter.rewriteSetCookie("user-id2=x", ownOrigin, withheld))
                .contains("user-id2=x");
    }

    private String without(String value) {
        return CookieFilter.filterCookies(value, ownOrigin, Set.of());
    }

    private static Optional<String> rewritten(String value, UrlMapping way) {
        return CookieFilter.rewriteSetCookie(value, way, Set.of());
    }
}
