package org.carrel.feature.pools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.feature.compat.CompatibilitySettings;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests importing the environment variables of the original RStudio pool service, as shown in its README.
class PoolEnvImporterTest {
    private static final String SERVICE = """
            MIN_FREE_INSTANCES = 3
            MAX_INSTANCES = 6 # most
            IMAGE_ID = 'ami-0130bec6e5047f596' # of 2024
            IMAGE_TYPE = 't2.micro'
            REGION = 'eu-central-1'
            ACCOUNT = 'XXXXXXX.dkr.ecr.eu-central-1.amazonaws.com'
            SECURITY_GROUP = 'sg-1234aa12a123ab123'
            INSTANCE_PROFILE = 'ec2-admin'
            KEY_NAME = 'LambdaInstance'
            ARENA_POOL_SERVICE_KEY = 'client-secret-key-arena'
            PROXY_KEY = 'proxy-secret-key'
            """;
    private static final String PROXY = """
            # of the proxy
            export PORT=8081
            DEFAULT_URL = "http://www.example.org"
            SERVICE_URL = 'url_to_the_pool_service'
            ROUTE_TO_REPLACE = 'http://REPLACE_ME:8788/'
            STRING_TO_REPLACE = 'REPLACE_ME'
            TIMEOUT_INSTANCE = 3600000
            """;

    @TempDir
    Path directory;

    private PoolEnvImporter.Pool read(String... files) throws IOException {
        List<Path> paths = new ArrayList<>();
        for (String file : files) paths.add(Files.writeString(directory.resolve(paths.size() + ".env"), file));
        return PoolEnvImporter.read(paths, Map.of("MAX_INSTANCES", "99"));
    }

    private Settings settings(PoolEnvImporter.Pool pool, String changed) throws IOException {
        Files.writeString(directory.resolve(PoolEnvImporter.BOOT_SCRIPT), pool.boot());
        Path file = Files.writeString(directory.resolve("carrel.yaml"), changed);
        Configuration.Loaded loaded =
                Features.ALL.configuration(Optional.of(file)).load();
        assertThat(loaded).as(loaded.report().lines().toString()).isInstanceOf(Configuration.Loaded.Usable.class);
        return ((Configuration.Loaded.Usable) loaded).settings();
    }

    @Test
    void converts_supported_variables_to_valid_settings() throws Exception {
        PoolEnvImporter.Pool pool = read(SERVICE, PROXY);
        Settings settings = settings(pool, pool.imported().settings());
        PoolSettings rstudio = settings.of(PoolSettings.SECTION).getFirst();
        assertThat(rstudio.name()).isEqualTo("rstudio");
        assertThat(rstudio.rules().max()).isEqualTo(6);
        assertThat(rstudio.rules().binding()).isEqualTo(Binding.AT_LAUNCH);
        assertThat(rstudio.rules().idle().after()).contains(Duration.ofHours(1));
        assertThat(rstudio.rental().instance().image()).isEqualTo("ami-0130bec6e5047f596");
        assertThat(rstudio.rental().purpose()).isEqualTo("RStudio");
        assertThat(rstudio.rental().inherits()).isTrue();
        assertThat(rstudio.rental().access().groups()).containsExactly("sg-1234aa12a123ab123");
        assertThat(rstudio.rental().ports().web()).isEqualTo(8788);
        assertThat(rstudio.rental().userData())
                .contains("docker run", "XXXXXXX.dkr.ecr.eu-central-1.amazonaws.com/rstudio");
        assertThat(settings.of(CompatibilitySettings.SECTION).defaultUrl()).contains("http://www.example.org");
        assertThat(settings.http().listen().getFirst().port()).isEqualTo(8081);
    }

    @Test
    void uncommenting_the_suggested_settings_enables_warm_machines() throws Exception {
        PoolEnvImporter.Pool pool = read(SERVICE);
        String warm = pool.imported().settings().replace("# agent:", "agent:").replace("# min-free:", "min-free:");
        PoolSettings rstudio = settings(pool, warm).of(PoolSettings.SECTION).getFirst();
        assertThat(rstudio.rules().binding()).isEqualTo(Binding.BY_CLAIM);
        assertThat(rstudio.rules().minFree()).isEqualTo(3);
    }

    @Test
    void reports_skipped_variables_by_line_without_revealing_keys() throws Exception {
        PoolEnvImporter.Pool pool = read(SERVICE, PROXY.replace("3600000", "60000") + "MORGAN=dev\nPORT=many\n");
        String notes = String.join(
                "\n", pool.imported().notes().stream().map(Object::toString).toList());
        assertThat(notes)
                .contains("0.env:1: MIN_FREE_INSTANCES has no effect until")
                .contains("0.env:10: ARENA_POOL_SERVICE_KEY is replaced by tokens")
                .contains("1.env:7: TIMEOUT_INSTANCE was raised to 5m")
                .contains("1.env:8: MORGAN was not imported: it is not a known variable")
                .contains("1.env:9: PORT was not imported: its value is invalid");
        assertThat(notes + pool.imported().settings() + pool.boot()).doesNotContain("secret-key");
    }

    @Test
    void reads_the_environment_if_no_files_are_given_and_rejects_unrelated_input() throws Exception {
        PoolEnvImporter.Pool pool = PoolEnvImporter.read(List.of(), Map.of("MAX_INSTANCES", "4", "HOME", "/root"));
        assertThat(pool.imported().settings()).contains("max: 4").doesNotContain("root");
        assertThat(pool.imported().notes().toString())
                .contains("IMAGE_ID: this variable is missing")
                .doesNotContain("HOME");
        assertThatThrownBy(() -> PoolEnvImporter.read(List.of(), Map.of("HOME", "/root")))
                .hasMessageContaining("specify the .env files of the RStudio pool service");
        assertThatThrownBy(() -> read("MAX_INSTANCES: 4\n")).hasMessageEndingWith("0.env:1: expected NAME=value");
    }
}
