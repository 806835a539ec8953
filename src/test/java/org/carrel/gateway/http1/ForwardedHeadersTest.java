package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardedHeadersTest {
    private static final InetAddress PROXY = InetAddress.ofLiteral("10.0.0.1");

    private static HeaderFields fields(String lines) throws BadMessageException {
        RawRequest request = new RawRequest(100);
        byte[] head = ("GET / HTTP/1.1\r\nHost: a\r\n" + lines + "\r\n").getBytes(ISO_8859_1);
        request.parse(head, head.length);
        return request.fields();
    }

    private static String client(String lines) throws BadMessageException {
        return ForwardedHeaders.client(
                        fields(lines),
                        PROXY,
                        address -> address.getHostAddress().startsWith("10."))
                .getHostAddress();
    }

    @ParameterizedTest
    @CsvSource({
        "203.0.113.9, 203.0.113.9",
        "203.0.113.9:51234, 203.0.113.9",
        "2001:db8::1, 2001:db8:0:0:0:0:0:1",
        "[2001:db8::1], 2001:db8:0:0:0:0:0:1",
        "[2001:db8::1]:443, 2001:db8:0:0:0:0:0:1",
        "fe80::1%eth0, fe80:0:0:0:0:0:0:1",
        "::ffff:203.0.113.9, 203.0.113.9"
    })
    void an_address_is_read_with_or_without_a_port(String written, String address) throws BadMessageException {
        assertThat(client("X-Forwarded-For: " + written + "\r\n")).isEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unknown", "_hidden", "51234", "1.2", "[", "[]:443", ":", "r.lab.example", "203.0.113.900"})
    void an_invalid_address_falls_back_to_the_proxys_address(String written) throws BadMessageException {
        assertThat(client("X-Forwarded-For: " + written + "\r\n")).isEqualTo("10.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-Forwarded-For: 6.6.6.6, 203.0.113.9, 10.0.0.7\r\n",
                "X-Forwarded-For: 6.6.6.6\r\nX-Forwarded-For: 203.0.113.9:1\r\nX-Forwarded-For: 10.0.0.7:2,\r\n"
            })
    void the_client_is_the_last_address_that_is_not_a_trusted_proxy(String lines) throws BadMessageException {
        assertThat(client(lines)).isEqualTo("203.0.113.9");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https | true",
                "HTTPS | true",
                "https,http | true",
                "https, https | true",
                "wss | true",
                "http,https | false",
                "http | false",
                "httpsx | false",
                "'' | false"
            })
    void uses_the_scheme_from_the_first_proxy(String written, boolean encrypted) throws BadMessageException {
        assertThat(ForwardedHeaders.isEncrypted(fields("X-Forwarded-Proto: " + written + "\r\n")))
                .isEqualTo(encrypted);
    }

    @Test
    void treats_repeated_header_lines_as_one_list() throws BadMessageException {
        assertThat(ForwardedHeaders.isEncrypted(fields("X-Forwarded-Proto: https\r\nX-Forwarded-Proto: http\r\n")))
                .isTrue();
    }

    @Test
    void ignores_headers_spelled_with_underscores() throws BadMessageException {
        String lines = "X_Forwarded_Proto: https\r\nX_Forwarded_For: 6.6.6.6\r\nX-Forwarded_Host: a.example\r\n";
        assertThat(ForwardedHeaders.isEncrypted(fields(lines))).isFalse();
        assertThat(ForwardedHeaders.authorities(fields(lines))).isEmpty();
        assertThat(client(lines)).isEqualTo("10.0.0.1");
    }

    @Test
    void ignores_malformed_hosts() throws BadMessageException {
        assertThat(ForwardedHeaders.authorities(fields("X-Forwarded-Host: a b, r.lab.example:8443, x/y, my_pc\r\n")))
                .containsExactly("r.lab.example:8443", "my_pc");
    }
}
