package org.carrel.feature.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcmeSettingsTest {
    @TempDir
    Path directory;

    @Test
    void the_portal_uses_https_and_the_names_leave_out_addresses() {
        Settings settings = new SettingsFixture(directory).file("""
                listen: [0.0.0.0:443, 0.0.0.0:80]
                hosts: [R.lab.example, localhost, 192.0.2.1]
                sessions: {domain: '*.content.example'}
                tls: {acme: {accept-terms: true, directory: 'https://localhost/dir', dns-hook: [/bin/true]}}
                """).settings();
        assertThat(settings.portal()).hasToString("https://r.lab.example");
        assertThat(settings.of(AcmeSettings.SECTION).orElseThrow().names())
                .containsExactly("r.lab.example", "*.content.example");
    }

    @Test
    void the_names_include_the_content_host_without_a_dns_hook() {
        Settings settings = new SettingsFixture(directory).file("""
                listen: [0.0.0.0:443, 0.0.0.0:80]
                hosts: [r.lab.example]
                sessions: {content-host: r-editors.lab.example}
                tls: {acme: {accept-terms: true, directory: 'https://localhost/dir'}}
                """).settings();
        assertThat(settings.of(AcmeSettings.SECTION).orElseThrow().names())
                .containsExactly("r.lab.example", "r-editors.lab.example");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls: {acme: }                                              | requires `accept-terms: true`
            tls: {acme: {accept-terms: false}}                         | requires `accept-terms: true`
            tls: {acme: true}                                          | must be a section
            tls: {acme: {}}                                            | DNS name in `hosts`
            {tls: {acme: {}}, sessions: {content-host: e.lab.example}} | DNS name in `hosts`
            tls: {acme: {}, key: k}                                    | cannot be used with `tls.acme`
            tls: {acme: {}, other: k}                                  | unknown key
            tls: {acme: {directory: "http://localhost/dir"}}           | must be an HTTPS URL
            tls: {acme: {email: "a@lab.example,b@lab.example"}}        | must be one email address
            tls: {acme: {key-id: lab}}                                 | requires `hmac-key-file`
            tls: {acme: {hmac-key-file: k}}                            | requires `key-id`
            tls: {acme: {challenge: dns}}                              | requires `dns-hook`
            tls: {acme: {dns-hook: [hook]}}                            | absolute path
            tls: {acme: {dns-hook: /bin/hook --zone}}                  | not run by a shell
            {tls: {acme: {}}, sessions: {domain: "*.content.example"}} | only through DNS
            """)
    void invalid_settings_are_explained(String yaml, String message) {
        assertThat(new SettingsFixture(directory).file(yaml).findings())
                .anySatisfy(finding -> assertThat(finding).contains(message).doesNotContain("warning"));
    }
}
