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
import org.carrel.support.tier.DefaultTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A whole program in use, its backup, and the same machine after its settings, its state and users' files were lost.
@Tag("slow")
@DefaultTier
class BackupTripTest {
    private static final String WORDS = "three quiet desks\n";

    @Test
    void a_backup_of_a_carrel_in_use_makes_it_anew() throws Exception {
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
            nameProvider(carrel.state());
            carrel.startAgain();
            carrel.send("admin", "POST", "/api/v1/notices", "{\"text\":\"Closed on Monday\"}");
            String done = carrel.start("ben", "desk", "one").get("id").asText();
            carrel.send("ben", "DELETE", "/api/v1/sessions/" + done, "");
            carrel.awaitState("ben", done, "ended");
            JsonNode first = carrel.start("ada", "desk", "one");
            String used = used(carrel);
            Path words = Files.writeString(program.resolve("words"), WORDS);
            Files.setPosixFilePermissions(words, PosixFilePermissions.fromString("rw-------"));
            Path archive = program.resolve("lab.age");
            RunningCarrel.Said backup =
                    carrel.command("backup", archive.toString(), "--passphrase-file", words.toString());
            assertThat(backup.status()).as(backup.said()).isZero();

            String[] restore = {"restore", archive.toString(), "--passphrase-file", words.toString(), "--yes"};
            RunningCarrel.Said inUse = carrel.command(restore);
            assertThat(inUse.status()).as(inUse.said()).isNotZero();
            assertThat(inUse.said()).contains("Carrel is running with the state directory");

            carrel.kill9();
            Path lost = Files.createDirectory(program.resolve("lost"));
            for (String name : new String[] {"carrel.yaml", "users", "apps", "n", "logo.svg", "secret"})
                Files.move(carrel.state().resolve(name), lost.resolve(name), StandardCopyOption.ATOMIC_MOVE);

            byte[] damaged = Files.readAllBytes(archive);
            damaged[damaged.length - 100] ^= 1;
            Path other = Files.write(program.resolve("damaged.age"), damaged);
            RunningCarrel.Said refused =
                    carrel.command("restore", other.toString(), "--passphrase-file", words.toString(), "--yes");
            assertThat(refused.status()).as(refused.said()).isEqualTo(1);
            assertThat(carrel.state().resolve("carrel.yaml")).doesNotExist();
            assertThat(carrel.state().resolve("n")).doesNotExist();

            RunningCarrel.Said restored = carrel.command(restore);
            assertThat(restored.status()).as(restored.said()).isZero();
            carrel.startAgain();
            assertThat(carrel.state().resolve("logo.svg")).exists();
            assertThat(carrel.state().resolve("secret")).hasContent(WORDS);
            assertThat(carrel.get("ada", "/api/v1/notices").toString()).contains("Closed on Monday");
            // by a token of before: the session that ran all the time
            JsonNode found = carrel.start("ada", "desk", "one");
            assertThat(found.get("id")).isEqualTo(first.get("id"));
            String path = "/api/v1/sessions/" + found.get("id").asText();
            carrel.send("ada", "DELETE", path, "");
            carrel.awaitState("ada", found.get("id").asText(), "ended");
            JsonNode second = carrel.start("ada", "desk", "one");
            String log = "/api/v1/sessions/" + second.get("id").asText() + "/logs";
            RunningCarrel.await("the file is back", () -> said(carrel, log).contains("2 beginnings here"));
            carrel.kill9();
            RunningCarrel.Said beside = carrel.command(restore);
            assertThat(beside.said()).contains("were not restored, because they already exist on this machine");
            carrel.startAgain();
            assertThat(carrel.start("ada", "desk", "one").get("id")).isEqualTo(second.get("id"));
            assertThat(used(carrel)).isEqualTo(used).contains("ben");
        }
    }

    private static void nameProvider(Path directory) throws IOException {
        Files.writeString(directory.resolve("secret"), WORDS);
        String provider = "{kind: oidc, issuer: 'http://localhost:%d', client-id: carrel, client-secret-file: secret}"
                .formatted(FreePort.next());
        Path settings = directory.resolve("carrel.yaml");
        Files.writeString(
                settings,
                Files.readString(settings).replace("file: users", "file: users, providers: {uni: " + provider + "}"));
    }

    private static String said(RunningCarrel carrel, String log) {
        try {
            return carrel.send("ada", "GET", log, "").body();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /// By ben, whose session had ended before the backup.
    private static String used(RunningCarrel carrel) throws Exception {
        return carrel.get("admin", "/api/v1/usage?by=user&user=ben")
                .path("items")
                .toString();
    }
}
