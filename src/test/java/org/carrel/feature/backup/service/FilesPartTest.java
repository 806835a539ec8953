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
    void restores_names_permissions_and_links() throws IOException {
        byte[] tar = packed();
        Files.move(apps, directory.resolve("before"));
        FilesRestore restore = new FilesRestore(path -> false, ".old", false, _ -> true);
        assertThat(restore.restore(new ByteArrayInputStream(tar)).replaced()).isZero();
        assertThat(apps.resolve(LONG + "/päge.R")).hasContent("shiny::runApp()\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(apps.resolve("run"))))
                .isEqualTo("rwx--x---");
        assertThat(Files.readSymbolicLink(apps.resolve("link"))).hasToString("run");
        assertThat(apps.resolve("passing")).doesNotExist();
    }

    @Test
    void a_differing_existing_file_is_kept_with_a_suffix() throws IOException {
        byte[] tar = packed();
        Files.writeString(apps.resolve("run"), "newer");
        assertThat(new FilesRestore(path -> false, ".old", false, _ -> true)
                        .restore(new ByteArrayInputStream(tar))
                        .replaced())
                .isEqualTo(1);
        assertThat(apps.resolve("run")).hasContent("#!/bin/sh\n");
        assertThat(apps.resolve("run.old")).hasContent("newer");
        assertThat(apps.resolve(LONG + "/päge.R.old")).doesNotExist();
    }

    @Test
    void protected_paths_are_not_overwritten() throws IOException {
        byte[] tar = packed();
        Files.writeString(apps.resolve("run"), "newer");
        new FilesRestore(path -> path.startsWith(apps), ".old", false, _ -> true)
                .restore(new ByteArrayInputStream(tar));
        assertThat(apps.resolve("run")).hasContent("newer");
    }

    /// The unreadable path is a symbolic link to itself, because root can read even a file with mode 000.
    @Test
    void an_unreadable_path_is_reported_and_the_rest_is_backed_up() throws IOException {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        assertThat(new FilesPart(List.of(loop, apps), _ -> false).write(tar))
                .singleElement()
                .asString()
                .startsWith("could not read " + loop);
        Files.delete(apps.resolve("run"));
        new FilesRestore(_ -> false, ".old", false, _ -> true).restore(new ByteArrayInputStream(tar.toByteArray()));
        assertThat(apps.resolve("run")).hasContent("#!/bin/sh\n");
    }

    /// Administrators must be able to open the archive without Carrel.
    @Test
    void the_tar_command_can_read_the_archive() throws Exception {
        Path file = Files.write(directory.resolve("files.tar"), packed());
        Process tar = new ProcessBuilder("tar", "tf", file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(tar.getInputStream().readAllBytes());
        assertThat(tar.waitFor()).as(output).isZero();
        assertThat(output.lines()).hasSize(5).anyMatch(line -> line.endsWith("/link"));
    }

    @Test
    void a_restore_follows_only_trusted_links() throws IOException {
        byte[] tar = packed();
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Files.move(apps.resolve(LONG), directory.resolve("before"));
        Path link = Files.createSymbolicLink(apps.resolve(LONG), elsewhere);
        Files.delete(apps.resolve("run"));
        FilesRestore.Result result =
                new FilesRestore(_ -> false, ".old", false, _ -> false).restore(new ByteArrayInputStream(tar));
        assertThat(result.refused()).containsExactly(link);
        assertThat(elsewhere).isEmptyDirectory();
        assertThat(apps.resolve("run")).exists();

        new FilesRestore(_ -> false, ".old", false, _ -> true).restore(new ByteArrayInputStream(tar));
        assertThat(elsewhere.resolve("päge.R")).exists();
    }
}
