package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilesPartTest {
    private static final String LONG = "a-very-long-name-".repeat(9);

    @TempDir
    Path directory;

    private Path apps;

    @BeforeEach
    void makeApps() throws IOException {
        apps = Files.createDirectories(directory.resolve("apps/" + LONG)).getParent();
        Files.writeString(apps.resolve(LONG + "/päge.R"), "shiny::runApp()\n");
        Files.writeString(apps.resolve("run"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(apps.resolve("run"), PosixFilePermissions.fromString("rwx--x---"));
        Files.createSymbolicLink(apps.resolve("link"), Path.of("run"));
        Files.writeString(apps.resolve("passing"), "");
    }

    private byte[] packed() throws IOException {
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        FilesPart part = new FilesPart(
                List.of(apps, apps.resolve("run"), directory.resolve("none")), path -> path.endsWith("passing"));
        assertThat(part.write(tar)).isEmpty();
        return tar.toByteArray();
    }

    @Test
    void files_come_back_with_names_rights_and_links() throws IOException {
        byte[] tar = packed();
        Files.move(apps, directory.resolve("before"));
        FilesRestore restore = new FilesRestore(path -> false, ".old", false, _ -> true);
        assertThat(restore.put(new ByteArrayInputStream(tar)).replaced()).isZero();
        assertThat(apps.resolve(LONG + "/päge.R")).hasContent("shiny::runApp()\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(apps.resolve("run"))))
                .isEqualTo("rwx--x---");
        assertThat(Files.readSymbolicLink(apps.resolve("link"))).hasToString("run");
        assertThat(apps.resolve("passing")).doesNotExist();
    }

    @Test
    void another_file_that_is_there_is_kept_under_a_longer_name() throws IOException {
        byte[] tar = packed();
        Files.writeString(apps.resolve("run"), "newer");
        assertThat(new FilesRestore(path -> false, ".old", false, _ -> true)
                        .put(new ByteArrayInputStream(tar))
                        .replaced())
                .isEqualTo(1);
        assertThat(apps.resolve("run")).hasContent("#!/bin/sh\n");
        assertThat(apps.resolve("run.old")).hasContent("newer");
        assertThat(apps.resolve(LONG + "/päge.R.old")).doesNotExist();
    }

    @Test
    void what_is_to_stay_stays() throws IOException {
        byte[] tar = packed();
        Files.writeString(apps.resolve("run"), "newer");
        new FilesRestore(path -> path.startsWith(apps), ".old", false, _ -> true).put(new ByteArrayInputStream(tar));
        assertThat(apps.resolve("run")).hasContent("newer");
    }

    /// Root can read a file with mode 000, so the test uses a link to itself.
    @Test
    void a_path_that_cannot_be_read_is_named_and_costs_only_itself() throws IOException {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        assertThat(new FilesPart(List.of(loop, apps), _ -> false).write(tar))
                .singleElement()
                .asString()
                .startsWith("could not read " + loop);
        Files.delete(apps.resolve("run"));
        new FilesRestore(_ -> false, ".old", false, _ -> true).put(new ByteArrayInputStream(tar.toByteArray()));
        assertThat(apps.resolve("run")).hasContent("#!/bin/sh\n");
    }

    /// An administrator opens it without Carrel.
    @Test
    void tar_reads_it() throws Exception {
        Path file = Files.write(directory.resolve("files.tar"), packed());
        Process tar = new ProcessBuilder("tar", "tf", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(tar.getInputStream().readAllBytes());
        assertThat(tar.waitFor()).as(said).isZero();
        assertThat(said.lines()).hasSize(5).anyMatch(line -> line.endsWith("/link"));
    }

    @Test
    void a_restore_follows_only_trusted_links() throws IOException {
        byte[] tar = packed();
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Files.move(apps.resolve(LONG), directory.resolve("before"));
        Path link = Files.createSymbolicLink(apps.resolve(LONG), elsewhere);
        Files.delete(apps.resolve("run"));
        FilesRestore.Result result =
                new FilesRestore(_ -> false, ".old", false, _ -> false).put(new ByteArrayInputStream(tar));
        assertThat(result.refused()).containsExactly(link);
        assertThat(elsewhere).isEmptyDirectory();
        assertThat(apps.resolve("run")).exists();

        new FilesRestore(_ -> false, ".old", false, _ -> true).put(new ByteArrayInputStream(tar));
        assertThat(elsewhere.resolve("päge.R")).exists();
    }
}
