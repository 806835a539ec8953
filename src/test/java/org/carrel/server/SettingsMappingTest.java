package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.main.Features;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsMappingTest {
    @TempDir
    Path directory;

    /// Identity providers redirect browsers to this address, and reject an address that is not registered.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hosts: [r.lab.example], listen: 127.0.0.1:8080, trusted-proxies: [127.0.0.1] | https://r.lab.example",
                "hosts: [r.lab.example], listen: 0.0.0.0:443, tls: {certificate: c, key: k} | https://r.lab.example",
                "hosts: [r.lab.example], listen: 0.0.0.0:8443, tls: {certificate: c, key: k} | https://r.lab.example:8443",
                "hosts: [r.lab.example], listen: 127.0.0.1:80 | http://r.lab.example",
                "listen: 127.0.0.1:8080 | http://localhost:8080"
            })
    void the_portal_url_is_the_url_that_browsers_use(String settings, String portal) throws Exception {
        assertThat(settings("{" + settings + "}").portal()).hasToString(portal);
    }

    private Settings settings(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("carrel.yaml"), text);
        return switch (Features.ALL.configuration(Optional.of(file)).load()) {
            case Loaded.Usable(var settings, var _) -> settings;
            case Loaded.Unusable(var report) -> throw new AssertionError(report.pretty());
        };
    }
}
