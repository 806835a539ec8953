package org.carrel.launch.root.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.base.BytePipe;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.storage.FileWorkers.Access;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the worker's operation `share` with the test's own uid. `GroupFoldersTest` has several users.
class FileWorkerSharingTest {
    private static final OptionalInt GROUP_FOLDER = OptionalInt.of(80_000);

    @TempDir
    Path folder;

    @Test
    void a_folder_is_shared_with_its_files_but_not_with_the_target_of_a_link() throws Exception {
        Path outside = file("outside", 0600);
        Path project = Files.createDirectory(folder.resolve("project"));
        SessionDirectory.chmod(project, 0700);
        Path notes = file("project/notes", 0600);
        Path program = Files.setAttribute(file("project/program", 0700), "unix:mode", 06700);
        Files.createSymbolicLink(project.resolve("link"), outside);
        assertThat(share("project", GROUP_FOLDER)).isEmpty();
        assertThat(share("project/link", GROUP_FOLDER)).isEqualTo("WRONG_TYPE");
        assertThat(mode(project)).isEqualTo(02770);
        assertThat(mode(notes)).isEqualTo(0660);
        assertThat(mode(program)).isEqualTo(0770);
        assertThat(mode(outside)).isEqualTo(0600);
    }

    @Test
    void a_file_with_a_second_hard_link_is_not_shared() throws Exception {
        Path cached = file("cached", 0600);
        Files.createLink(Files.createDirectory(folder.resolve("project")).resolve("package"), cached);
        assertThat(share("project", GROUP_FOLDER)).isEmpty();
        assertThat(share("project/package", GROUP_FOLDER)).isEqualTo("WRONG_TYPE");
        assertThat(mode(cached)).isEqualTo(0600);
    }

    @Test
    void a_file_in_a_home_is_not_shared() throws Exception {
        Path notes = file("notes", 0600);
        assertThat(share("notes", OptionalInt.empty())).isEqualTo("DENIED");
        assertThat(mode(notes)).isEqualTo(0600);
    }

    private Path file(String name, int mode) throws Exception {
        return SessionDirectory.createFile(folder.resolve(name), mode, "");
    }

    private static int mode(Path path) throws Exception {
        return (int) Files.getAttribute(path, "unix:mode") & 07777;
    }

    /// Returns the reason for a failure, or an empty string.
    private String share(String path, OptionalInt folderGid) throws Exception {
        byte[] request = ("share\0" + path).getBytes(StandardCharsets.UTF_8);
        int headerBytes = 5;
        ByteBuffer frame = ByteBuffer.allocate(headerBytes + request.length);
        frame.put((byte) 'Q').putInt(request.length).put(request);
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        // The worker is killed soon after its input ends, so the input stays open until it has responded.
        try (BytePipe input = new BytePipe()) {
            input.output().write(frame.array());
            FileWorkerProcess.start(OptionalInt.empty(), folderGid, Access.CHANGE, Map.of(Instant.EPOCH, folder))
                    .relay(input.input(), response, () -> {});
        }
        return response.toString(StandardCharsets.ISO_8859_1).substring(headerBytes);
    }
}
