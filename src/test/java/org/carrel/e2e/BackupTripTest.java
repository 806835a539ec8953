package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.support.FreePort;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Backs up a running Carrel, and restores it on the same machine after its settings, state and home directories are
/// lost.
@Tag("slow")
class BackupTripTest {
    private static final String PASSPHRASE = "three quiet desks\n";

    @Test
    void restores_a_node_from_a_backup_taken_while_it_was_in_use() throws Exception {
        Path program = Files.createTempDirectory("ck");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), program.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        try (RunningCarrel carrel = RunningCarrel.prepared("""
                portal: {logo: logo.svg}
                apps:
                  desk:
                    kind: web
                    files: true
                    command: [sh, -c, 'echo x >> ~/here; echo $(wc -l < ~/here) beginnings here; exec "$@"', desk,
                        %s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                """.formatted(java, hello))) {
            Files.copy(
                    Path.of("src/main/resources/web/logo.svg"), carrel.state().resolve("logo.svg"));
            configureProvider(carrel.state());
            carrel.startAgain();
            carrel.send("admin", "POST", "/api/v1/notices", "{\"text\":\"Closed on Monday\"}");
            String done = carrel.start("ben", "desk", "one").get("id").asText();
            carrel.send("ben", "DELETE", "/api/v1/sessions/" + done, "");
            carrel.awaitState("ben", done, "ended");
            JsonNode first = carrel.start("ada", "desk", "one");
            String used = usageOfBen(carrel);
            Path passphraseFile = Files.writeString(program.resolve("words"), PASSPHRASE);
            Files.setPosixFilePermissions(passphraseFile, PosixFilePermissions.fromString("rw-------"));
            Path archive = program.resolve("lab.age");
            RunningCarrel.CommandResult backup =
                    carrel.command("backup", archive.toString(), "--passphrase-file", passphraseFile.toString());
            assertThat(backup.status()).as(backup.output()).isZero();

            String[] restore = {"restore", archive.toString(), "--passphrase-file", passphraseFile.toString(), "--yes"};
            RunningCarrel.CommandResult inUse = carrel.command(restore);
            assertThat(inUse.status()).as(inUse.output()).isNotZero();
            assertThat(inUse.output()).contains("Carrel is running with the state directory");

            carrel.kill9();
            Path lost = Files.createDirectory(program.resolve("lost"));
            for (String name : new String[] {"carrel.yaml", "users", "apps", "n", "logo.svg", "secret"})
                Files.move(carrel.state().resolve(name), lost.resolve(name), StandardCopyOption.ATOMIC_MOVE);

            byte[] damaged = Files.readAllBytes(archive);
            damaged[damaged.length - 100] ^= 1;
            Path other = Files.write(program.resolve("damaged.age"), damaged);
            RunningCarrel.CommandResult refused = carrel.command(
                    "restore", other.toString(), "--passphrase-file", passphraseFile.toString(), "--yes");
            assertThat(refused.status()).as(refused.output()).isEqualTo(1);
            assertThat(carrel.state().resolve("carrel.yaml")).doesNotExist();
            assertThat(carrel.state().resolve("n")).doesNotExist();

            RunningCarrel.CommandResult restored = carrel.command(restore);
            assertThat(restored.status()).as(restored.output()).isZero();
            carrel.startAgain();
            assertThat(carrel.state().resolve("logo.svg")).exists();
            assertThat(carrel.state().resolve("secret")).hasContent(PASSPHRASE);
            assertThat(carrel.get("ada", "/api/v1/notices").toString()).contains("Closed on Monday");
            // A token from before the backup still works, and finds the session that kept running.
            JsonNode found = carrel.start("ada", "desk", "one");
            assertThat(found.get("id")).isEqualTo(first.get("id"));
            String path = "/api/v1/sessions/" + found.get("id").asText();
            carrel.send("ada", "DELETE", path, "");
            carrel.awaitState("ada", found.get("id").asText(), "ended");
            JsonNode second = carrel.start("ada", "desk", "one");
            String log = "/api/v1/sessions/" + second.get("id").asText() + "/logs";
            RunningCarrel.await("the file is back", () -> readLog(carrel, log).contains("2 beginnings here"));
            // The backup has no file for this type of record.
            Path laterRecords = Files.createFile(carrel.state().resolve("n/store/erased-accounts.jsonl"));
            carrel.kill9();
            RunningCarrel.CommandResult beside = carrel.command(restore);
            assertThat(beside.output()).contains("were not restored, because they already exist on this machine");
            assertThat(laterRecords).doesNotExist();
            assertThat(laterRecords.getParent())
                    .isDirectoryRecursivelyContaining("glob:**/store.before-restore-*/erased-accounts.jsonl");
            assertThat(laterRecords.resolveSibling("homes.jsonl")).exists();
            carrel.startAgain();
            assertThat(carrel.start("ada", "desk", "one").get("id")).isEqualTo(second.get("id"));
            assertThat(usageOfBen(carrel)).isEqualTo(used).contains("ben");
        }
    }

    private static void configureProvider(Path directory) throws IOException {
        Files.writeString(directory.resolve("secret"), PASSPHRASE);
        String provider = "{kind: oidc, issuer: 'http://localhost:%d', client-id: carrel, client-secret-file: secret}"
                .formatted(FreePort.next());
        Path settings = directory.resolve("carrel.yaml");
        Files.writeString(
                settings,
                Files.readString(settings).replace("file: users", "file: users, providers: {uni: " + provider + "}"));
    }

    private static String readLog(RunningCarrel carrel, String log) {
        try {
            return carrel.send("ada", "GET", log, "").body();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the usage of Ben, whose session ended before the backup.
    private static String usageOfBen(RunningCarrel carrel) throws Exception {
        return carrel.get("admin", "/api/v1/usage?by=user&user=ben")
                .path("items")
                .toString();
    }
}
