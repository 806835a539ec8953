package org.carrel.tools.importers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFile;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.cli.ImportPoolEnvCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ImportCommandTest {
    private static final String DEMO = "src/test/resources/shinyproxy/application.yml";

    @TempDir
    Path directory;

    @Test
    void settings_and_users_are_written_beside_each_other_and_passwords_hashed() throws Exception {
        Path settings = directory.resolve("carrel.yaml");
        assertThat(run("shinyproxy", DEMO, "-o", settings.toString())).isZero();
        assertThat(settings).content().contains("01_hello:").doesNotContain("password");
        Path users = directory.resolve("users");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(users)))
                .isEqualTo("rw-r-----");
        assertThat(UsersFile.linesOf(users).faults()).isEmpty();
        String jack = Files.readAllLines(users).get(1);
        assertThat(jack).startsWith("jack:$argon2id$").endsWith(":admin,scientists");
        assertThat(new PasswordHash(jack.split(":")[1]).matches("password")).isTrue();
        try (UsersFile open = UsersFile.open(users)) {
            assertThat(open.find(new UserId("jeff"))).isPresent();
        }
    }

    /// Carrel does not start without a users file, even if the file has no users.
    @Test
    void a_site_where_nobody_signs_in_has_a_users_file_too() throws Exception {
        Path file = Files.writeString(
                directory.resolve("application.yml"), "proxy: {specs: [{id: a, container-image: a}]}");
        assertThat(run("shinyproxy", file.toString(), "-o", directory + "/carrel.yaml"))
                .isZero();
        assertThat(UsersFile.linesOf(directory.resolve("users")).faults()).isEmpty();
    }

    @Test
    void skips_only_users_with_reserved_system_names() throws Exception {
        Path file = Files.writeString(
                directory.resolve("application.yml"),
                "proxy: {authentication: simple, users: [{name: root, password: a}, {name: mia, password: b}]}");
        assertThat(run("shinyproxy", file.toString(), "-o", directory + "/carrel.yaml"))
                .isZero();
        assertThat(Files.readAllLines(directory.resolve("users")))
                .hasSize(2)
                .last()
                .asString()
                .startsWith("mia:");
    }

    @Test
    void never_overwrites_existing_files() throws Exception {
        Path users = Files.writeString(directory.resolve("users"), "mine");
        Path settings = directory.resolve("carrel.yaml");
        assertThatThrownBy(() -> run("shinyproxy", DEMO, "-o", settings.toString()))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("users already exists", "mv " + users + " " + users + ".old");
        assertThat(users).hasContent("mine");
        assertThatThrownBy(() -> run("shinyproxy", DEMO, "-o", directory + "/none/carrel.yaml"))
                .hasMessageContaining("the directory " + directory + "/none does not exist");
        assertThat(settings).doesNotExist();
    }

    @Test
    void importing_shiny_server_settings_also_writes_a_users_file() throws Exception {
        Path file = Files.writeString(
                directory.resolve("shiny-server.conf"), "server { listen 80; location / { app_dir /srv/hello; } }");
        assertThat(run("shiny-server", file.toString(), "-o", directory + "/carrel.yaml"))
                .isZero();
        assertThat(directory.resolve("carrel.yaml")).content().contains("path: /srv/hello");
        assertThat(UsersFile.linesOf(directory.resolve("users")).faults()).isEmpty();
        assertThatThrownBy(() -> run("shiny-server", directory + "/none.conf"))
                .hasMessageContaining(directory + "/none.conf");
    }

    private static int run(String... arguments) throws Exception {
        CommandLine line = new CommandLine(new ImportCommand()).addSubcommand(new ImportPoolEnvCommand());
        Exception[] failed = new Exception[1];
        line.setExecutionExceptionHandler((thrown, _, _) -> {
            failed[0] = thrown;
            return 1;
        });
        int exit = line.execute(arguments);
        if (failed[0] != null) throw failed[0];
        return exit;
    }
}
