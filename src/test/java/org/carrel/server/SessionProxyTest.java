package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.Configuration;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionProxyTest {
    private static final String PROXY = "http://proxy.lab.example:3128";
    private static final String APP = "apps: {lab: {kind: jupyter}}\n";

    @TempDir
    Path directory;

    @Test
    void new_installations_pass_on_the_proxy_except_for_loopback() throws Exception {
        Map<String, String> machine = Map.of("https_proxy", PROXY, "NO_PROXY", ".lab.example", "TOKEN", "secret");
        String direct = "localhost,127.0.0.1,::1,.lab.example";
        assertThat(variables(APP, machine))
                .isEqualTo(Map.of("https_proxy", PROXY, "no_proxy", direct, "NO_PROXY", direct));
        assertThat(variables(APP + "defaults: 0.11", machine)).isEmpty();
    }

    @Test
    void a_password_is_passed_on_only_on_request() throws Exception {
        Map<String, String> machine = Map.of("https_proxy", "http://carrel:secret@proxy.lab.example:3128");
        assertThat(variables(APP, machine)).isEmpty();
        assertThat(variables(APP + "sessions: {http-proxy: all}", machine)).containsAllEntriesOf(machine);
    }

    @Test
    void a_variable_of_the_app_replaces_both_spellings() throws Exception {
        String app = "apps: {lab: {kind: jupyter, env: {https_proxy: 'http://other.lab.example'}}}";
        assertThat(variables(app, Map.of("https_proxy", PROXY, "HTTPS_PROXY", PROXY)))
                .containsOnlyKeys("no_proxy", "NO_PROXY");
    }

    private Map<String, String> variables(String yaml, Map<String, String> machine) throws Exception {
        Files.writeString(directory.resolve("carrel.yaml"), yaml);
        Configuration configuration = new Configuration(
                Optional.empty(),
                Map.of(),
                Map.of(),
                Features.ALL.schema(),
                new DefaultPaths(directory, directory.resolve("state"), Path.of("/run/test")),
                MachineSize.detect(),
                Optional.empty());
        Settings settings = ((Configuration.Loaded.Usable) configuration.load()).settings();
        return SessionProxy.of(settings.sessions().httpProxy(), machine)
                .variablesFor(settings.catalog().apps().getFirst());
    }
}
