package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.carrel.support.HungDisk;
import org.carrel.support.Needs;
import org.carrel.support.SmallDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the behavior when the file server for a user's home directory stops responding.
@Tag("slow")
@Needs({Needs.Thing.FUSE, Needs.Thing.PERL})
class HungHomeTest {
    @Test
    void a_hung_home_is_reported_to_its_user_and_affects_nobody_else() throws Exception {
        String settings = """
                node: {name: n1, capacity: {memory: 1G, cpu: 8, starts: 1}}
                apps:
                  stub: %s
                  desk: %s
                """.formatted(StubApp.settings(""), StubApp.settings("files: true, "));
        try (RunningCarrel carrel = RunningCarrel.up(settings, "--end-sessions")) {
            carrel.start("ada", "desk", "before");
            Path home = carrel.state().resolve("n/homes/ada");
            assertThat(home).isDirectory();
            JsonNode bens = carrel.start("ben", "stub", "before");
            List<String> hanging = new ArrayList<>();
            try (HungDisk _ = HungDisk.at(home)) {
                for (String name : List.of("one", "two", "three")) hanging.add(requestSession(carrel, name));
                // The hung starts outnumber both the permitted concurrent starts and the processors.
                carrel.start("ben", "stub", "meanwhile");
                carrel.start("ada", "stub", "without-files");
                carrel.send(
                        "ben", "DELETE", "/api/v1/sessions/" + bens.path("id").asText(), "");
                carrel.awaitState("ben", bens.path("id").asText(), "ended");
                for (String id : hanging)
                    assertThat(carrel.awaitState("ada", id, "ended").toString())
                            .contains(home.toString())
                            .contains("is not responding");
                assertThat(alerts(carrel)).contains(home.toString());
            }
            RunningCarrel.await("nothing hangs", () -> !alerts(carrel).contains(home.toString()));
            carrel.start("ada", "desk", "after");
            assertThat(Files.isDirectory(home)).isTrue();
        }
    }

    @Test
    void carrel_and_apps_without_homes_start_while_the_shared_file_server_hangs() throws Exception {
        Path homes = Files.createTempDirectory("homes");
        Files.setPosixFilePermissions(homes, PosixFilePermissions.fromString("rwxr-xr-x"));
        String settings = """
                homes: {shared: %s}
                apps:
                  stub: %s
                """.formatted(homes, StubApp.settings(""));
        try (RunningCarrel carrel = RunningCarrel.up(settings, "--end-sessions")) {
            String running = carrel.start("ben", "stub", "before").path("id").asText();
            carrel.token("admin");
            try (HungDisk _ = HungDisk.at(homes)) {
                carrel.start("ben", "stub", "meanwhile");
                carrel.kill9();
                carrel.startAgain();
                assertThat(carrel.raw("ben", running, "GET", "/", "")).isEqualTo("ok");
            }
            carrel.start("ada", "stub", "after");
            assertThat(homes.resolve("ada")).isDirectory();
        }
    }

    @Test
    void unmounted_homes_are_reported_and_refused_until_the_administrator_accepts_the_directory(@TempDir Path root)
            throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path homes = Files.createDirectory(root.resolve("homes"));
        String settings = """
                homes: {shared: %s}
                apps:
                  desk: %s
                """.formatted(homes, StubApp.settings("files: true, "));
        try (RunningCarrel carrel = RunningCarrel.up(settings, "--end-sessions")) {
            try (SmallDisk _ = new SmallDisk(homes)) {
                carrel.start("ada", "desk", "before");
            }
            assertThat(carrel.awaitState("ada", requestSession(carrel, "meanwhile"), "ended")
                            .toString())
                    .contains("is not mounted");
            assertThat(alerts(carrel)).contains("is not mounted", "carrel storage --accept");
            Path passphrase = Files.createTempFile(root, "passphrase", "");
            Files.writeString(passphrase, "three quiet desks");
            RunningCarrel.CommandResult backup =
                    carrel.command("backup", root + "/lab.age", "--passphrase-file", passphrase.toString());
            assertThat(backup.status()).as(backup.output()).isEqualTo(5);
            assertThat(carrel.command("storage", "--accept").output()).contains("not confirmed");
            assertThat(homes).isEmptyDirectory();

            assertThat(carrel.command("storage", "--accept", "--yes").status()).isZero();
            assertThat(alerts(carrel)).doesNotContain("is not mounted");
            carrel.start("ada", "desk", "after");
        }
    }

    private static String requestSession(RunningCarrel carrel, String name) throws Exception {
        HttpResponse<String> response =
                carrel.send("ada", "POST", "/api/v1/sessions", "{\"app\":\"desk\",\"name\":\"" + name + "\"}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        return carrel.json(response.body()).path("id").asText();
    }

    private static String alerts(RunningCarrel carrel) {
        try {
            return carrel.get("admin", "/api/v1/troubles").toString();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
