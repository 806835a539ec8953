package org.carrel.base.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WebProxyTest {
    private static final ServerAddress.Web LAB = web("https://r.lab.example");

    @Test
    void reads_the_proxy_from_the_standard_environment_variables() {
        assertThat(proxyFor(Map.of("https_proxy", "http://proxy:8080"), LAB)).contains("proxy:8080");
        assertThat(proxyFor(Map.of("HTTPS_PROXY", "proxy"), LAB)).contains("proxy:3128");
        assertThat(proxyFor(Map.of("all_proxy", "http://proxy:1"), LAB)).contains("proxy:1");
        assertThat(proxyFor(Map.of("http_proxy", "http://proxy:1"), LAB)).isEmpty();
        assertThat(proxyFor(Map.of("http_proxy", "http://proxy:1"), web("http://r.lab.example")))
                .contains("proxy:1");
        assertThat(proxyFor(Map.of("HTTP_PROXY", "http://proxy:1"), web("http://r.lab.example")))
                .as("may be a header of a request")
                .isEmpty();
    }

    @Test
    void hosts_in_no_proxy_bypass_the_proxy() {
        for (String list : new String[] {"*", "lab.example", ".lab.example", "x.org, r.lab.example"})
            assertThat(proxyFor(Map.of("https_proxy", "http://proxy:1", "no_proxy", list), LAB))
                    .as(list)
                    .isEmpty();
        for (String list : new String[] {"b.example", "example.org", ""})
            assertThat(proxyFor(Map.of("https_proxy", "http://proxy:1", "no_proxy", list), LAB))
                    .as(list)
                    .isPresent();
    }

    @Test
    void uses_basic_authentication_and_never_displays_the_password() {
        WebProxy proxy = WebProxy.parse("http://ada:s3cret@proxy:8080");
        assertThat(proxy.authorization()).contains("Basic YWRhOnMzY3JldA==");
        assertThat(proxy.toString()).isEqualTo("proxy:8080");
        assertThatThrownBy(() -> WebProxy.parse("https://ada:s3cret@proxy"))
                .hasMessageContaining("http://host:port")
                .hasMessageNotContaining("s3cret");
    }

    private static Optional<String> proxyFor(Map<String, String> environment, ServerAddress.Web target) {
        return WebProxy.ofEnvironment(name -> Optional.ofNullable(environment.get(name)), target)
                .map(WebProxy::toString);
    }

    private static ServerAddress.Web web(String url) {
        return (ServerAddress.Web) ServerAddress.parse(url);
    }
}
