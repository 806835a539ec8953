package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.support.BootedLinux;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Takes a server from local homes to the kernel's NFS server, and through the failures that such a server has.
/// The steps share one machine, because each start of Carrel is slow there.
@Needs({Needs.Thing.BOOT, Needs.Thing.PERL})
@LongScenario("booted-nfs")
class BootedNfsTest {
    private static final String CARREL = "/opt/carrel/carrel ";
    /// systemd has to escape the hyphen in the name of the mount's unit.
    private static final String HOMES = "/srv/nfs-homes";
    private static final String MOVE = CARREL + "storage --yes --move-to " + HOMES;
    private static final String ALERTS = "/api/v1/troubles";
    private static final String SETTINGS = """
            listen: 127.0.0.1:8080
            sessions: {private-ports: false} # This kernel lacks the firewall.
            homes: {disk-by-user: {cy: 2M}}
            folders:
              lab: {groups: [lab], writable: true}
            apps:
              editor: {kind: web, command: [perl, /srv/taker.pl, "{socket}"], memory: 64M, files: true, start-timeout: 5m}
              filler:
                kind: web
                command: [sh, -c, 'head -c 20M /dev/zero >~/big; exec perl /srv/taker.pl "$0"', "{socket}"]
                memory: 128M
                start-timeout: 5m
                files: true
            """;

    private BootedLinux machine;
    private String session = "";

    @Test
    void homes_stay_whole_and_private_on_nfs() throws Exception {
        try (BootedLinux booted = BootedLinux.boot("carrel.service", BootedNfsTest::install)) {
            machine = booted;
            assertThat(run(". /srv/user.sh; . /srv/nfs.sh; carrel_is_ready; install_nfs "
                            + System.getProperty("carrel.nfs") + "; start_nfs_server; start_network; mount_homes"))
                    .isEmpty();
            saveLocalFiles();
            moveHomes();
            mountLate();
            findOwnFiles();
            correctServerOptions();
            deleteOpenFile();
            exceedQuotaAtOnce();
            saveDuringShutdown();
        }
    }

    private void saveLocalFiles() throws Exception {
        for (String user : List.of("ada", "ben")) {
            startEditor(user);
            assertThat(inSession("echo " + user + " | tee notes >>group-folders/lab/names"))
                    .isEmpty();
            stopEditor();
        }
    }

    private void moveHomes() throws Exception {
        assertThat(run(MOVE)).contains("Carrel is running");
        assertThat(run("systemctl stop carrel; " + MOVE)).contains("no_root_squash");
        assertThat(run("ls -A " + HOMES)).isEmpty();
        assertThat(run("export_with no_root_squash --manage-gids; " + MOVE)).contains("manage-gids", "Moved the home");
    }

    private void mountLate() throws Exception {
        assertThat(run("umount " + HOMES + "; systemctl start carrel; carrel_is_ready"))
                .isEmpty();
        signIn("cy");
        awaitAlert(HOMES + " is not mounted");
        assertThat(run("ask '/api/v1/files/content?path=early' -d text -o /dev/null -w '%{http_code}'"))
                .isEqualTo("503");
        assertThat(run("ls -A " + HOMES + "; mount_homes")).isEmpty();
    }

    /// The users arrive in another order than before, so newly assigned uids would differ.
    private void findOwnFiles() throws Exception {
        startEditor("cy");
        assertThat(inSession("cat ../ada/notes")).contains("Permission denied");
        stopEditor();
        startEditor("ben");
        assertThat(inSession("pwd; cat notes ../ada/notes"))
                .startsWith(HOMES + "/ben\nben\n")
                .contains("Permission denied");
    }

    private void correctServerOptions() throws Exception {
        assertThat(run(CARREL + "check")).contains("manage-gids");
        awaitAlert("manage-gids");
        assertThat(run("export_with root_squash; " + CARREL + "check")).contains("no_root_squash");
        awaitAlert("no_root_squash");
        assertThat(run("export_with no_root_squash; " + CARREL + "check"))
                .contains("0 errors")
                .doesNotContain("squash", "manage-gids", "could not check");
        run("while ask " + ALERTS + " | grep -q -e squash -e gids; do sleep 1; done");
        assertThat(inSession("echo again >>group-folders/lab/names; cat group-folders/lab/names"))
                .isEqualTo("ada\nben\nagain");
    }

    private void deleteOpenFile() throws Exception {
        inSession("mkdir open; touch open/file; setsid -f sleep 999 <open/file >/dev/null 2>&1");
        assertThat(run("ask '/api/v1/files?path=open' -X DELETE -w '%{http_code}'"))
                .contains("a running program")
                .endsWith("409");
    }

    private void exceedQuotaAtOnce() throws Exception {
        signIn("cy");
        String filler = new ObjectMapper()
                .readTree(run("ask /api/v1/sessions -d '{\"app\":\"filler\"}'"))
                .required("id")
                .asText();
        assertThat(run("session_is " + filler + " ended")).contains("disk quota");
    }

    private void saveDuringShutdown() throws Exception {
        startEditor("ada");
        assertThat(run("ask /s/" + session + "/save")).isEqualTo("ok");
        machine.powerOff();
        assertThat(machine.readFromDisk("export/ada/workspace")).isEqualTo("saved\n");
    }

    private void signIn(String user) throws Exception {
        run("sign_in " + user + ":" + BootedMachineTest.PASSWORD);
    }

    private void startEditor(String user) throws Exception {
        signIn(user);
        session = BootedMachineTest.startAndAwaitReady(machine, "editor");
    }

    private void stopEditor() throws Exception {
        run("ask /api/v1/sessions/" + session + " -X DELETE");
        BootedMachineTest.awaitState(machine, session, "ended");
    }

    private String inSession(String command) throws Exception {
        return run("ask /s/" + session + "/shell -H 'X-Command: " + command + "'");
    }

    private void awaitAlert(String text) throws Exception {
        System.out.println(BootedMachineTest.awaitText(machine, ALERTS, text));
    }

    private String run(String command) throws Exception {
        String output = machine.run(command);
        System.out.println("# " + command + "\n" + output);
        return output;
    }

    private static void install(Path root) throws Exception {
        BootedMachineTest.install(root);
        Files.copy(Path.of("src/test/resources/machine/nfs.sh"), root.resolve("srv/nfs.sh"));
        Files.writeString(root.resolve("etc/carrel/carrel.yaml"), SETTINGS);
        String hash = PasswordHash.of(BootedMachineTest.PASSWORD).text();
        Files.write(
                root.resolve("etc/carrel/users"),
                Stream.of("ada", "ben", "cy")
                        .map(user -> user + ":" + hash + ":admin,lab")
                        .toList());
    }
}
