package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows a writable folder from an earlier version through protection, loss, recovery, quota and deletion, on two
/// nodes.
@Needs({Needs.Thing.ROOT, Needs.Thing.RSYNC})
@LongScenario("group-folders")
class FolderProtectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private RunningCarrel first;
    private Path folder;

    @Test
    void a_folder_is_never_silently_lost() throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);
        Path app = Files.writeString(directory.resolve("shell.py"), GroupFoldersTest.SHELL_APP);
        Files.setAttribute(app, "unix:mode", 0644);
        try (LocalCluster cluster = new LocalCluster("127.0.213.", 2, _ -> "", """
                  shell: {kind: web, memory: 64M, command: [/usr/bin/python3, %s, '{socket}']}
                homes: {replicas: {every: 5s}, group-disk: 1M}
                folders:
                  work: {groups: [admin], writable: true, node: n1}
                  scratch: {groups: [admin], writable: true, protect: false, node: "n1"}
                  orphan: {groups: [admin], writable: true, node: n9}
                """.formatted(app))) {
            first = cluster.nodes().getFirst();
            folder = Files.createDirectories(first.state().resolve("n/homes/.folders/work"));
            awaitAlert("orphan is set to the node n9");
            awaitAlert("work has no replica");
            assertThat(backUp()).contains("group folder work was not backed up");

            aLossWithoutCopiesMustBeAccepted();
            aProtectedFolderComesBack(cluster.nodes().getLast());

            String id = start("filler");
            run(id, "fallocate -l 30M work/large");
            assertThat(first.awaitState("admin", id, "ended").toString()).contains("group folder kept growing");
            awaitAlert("folder.work uses");

            deletedFoldersStayDeleted(cluster.nodes().getLast());
        }
    }

    private void aLossWithoutCopiesMustBeAccepted() throws Exception {
        Files.delete(folder);
        awaitAlert("work is missing");
        assertThat(work("refused", "ls -d work")).doesNotStartWith("work");
        assertThat(first.command("storage").status()).isOne();
        assertThat(first.command("storage", "--accept", "--yes").status()).isZero();
        assertThat(work("writer", "echo results | tee work/table scratch/table >work/own; chmod 600 work/own"))
                .isEmpty();
    }

    private void aProtectedFolderComesBack(RunningCarrel second) throws Exception {
        Path settings = first.state().resolve("carrel.yaml");
        Files.writeString(settings, Files.readString(settings).replace("node: n1}", "node: n1, protect: true}"));
        Path replica = second.state().resolve("n/homes/.replica._data.folder.work/files/table");
        Await.until("the replica has the file", TIMEOUT, () -> Files.exists(replica));
        assertThat(backUp()).doesNotContain("not backed up");

        Path notice = folder.resolveSibling(".restricted._data.folder.work");
        Files.move(folder, directory.resolve("lost"));
        Await.until(
                "the folder is back",
                TIMEOUT,
                () -> Files.exists(folder.resolve("table")) && alerts().contains("delete " + notice + " on n1"));
        assertThat(work("reader", "cat work/table work/own 2>/dev/null; true")).isEqualTo("results");
        Files.delete(notice);
        Await.until("the alert has ended", TIMEOUT, () -> !alerts().contains("folder work"));
    }

    /// The second node keeps the folders in its settings, like a node that lags behind.
    private void deletedFoldersStayDeleted(RunningCarrel second) throws Exception {
        assertThat(first.command("folder", "work", "--delete", "--yes").output())
                .contains("still in the settings");
        Path settings = first.state().resolve("carrel.yaml");
        String before = Files.readString(settings);
        Files.writeString(settings, before.replaceAll("(?m)^ +(work|scratch): .*\n", ""));
        Await.until(
                "the settings apply",
                TIMEOUT,
                () -> !first.get("admin", "/api/v1/folders").toString().contains("scratch"));
        assertThat(first.command("folder", "work", "--delete").status()).isOne();
        for (String name : List.of("work", "scratch")) {
            assertThat(folder.resolveSibling(name).resolve("table")).exists();
            assertThat(first.command("folder", name, "--delete", "--yes").status())
                    .isZero();
        }
        Await.until("no copy is left", TIMEOUT, () -> !hasCopies(first) && !hasCopies(second));
        assertThat(first.command("storage").status()).isZero();

        Files.writeString(settings, before);
        awaitAlert("work is in the settings, but an administrator has deleted it");
        assertThat(folder).doesNotExist();
    }

    private static boolean hasCopies(RunningCarrel node) throws Exception {
        try (var files = Files.walk(node.state().resolve("n/homes"))) {
            return files.anyMatch(file -> file.endsWith("table"));
        } catch (UncheckedIOException beingDeleted) {
            return true;
        }
    }

    private String backUp() throws Exception {
        Path own = Files.createTempDirectory(directory, "backup");
        Path passphrase = Files.writeString(Files.createTempFile(own, "passphrase", ""), RunningCarrel.PASSWORD);
        RunningCarrel.CommandResult result =
                first.command("backup", own.resolve("out").toString(), "--passphrase-file", passphrase.toString());
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private String start(String name) throws Exception {
        return first.startAt("n1", "admin", "shell", name).get("id").asText();
    }

    private String run(String id, String command) throws Exception {
        return first.raw("admin", id, "POST", "/", "cd $CARREL_GROUP_FOLDERS; " + command);
    }

    private String work(String name, String command) throws Exception {
        String id = start(name);
        String output = run(id, command);
        first.send("admin", "DELETE", "/api/v1/sessions/" + id, "");
        first.awaitState("admin", id, "ended");
        return output;
    }

    private String alerts() throws Exception {
        return first.get("admin", "/api/v1/troubles").toString();
    }

    private void awaitAlert(String text) throws Exception {
        Await.until("an alert says: " + text, TIMEOUT, () -> alerts().contains(text));
    }
}
