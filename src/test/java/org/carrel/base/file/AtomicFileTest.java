package org.carrel.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
    @TempDir
    Path directory;

    @Test
    void a_file_is_replaced_and_only_its_owner_may_read_it() throws IOException {
        Path file = Files.writeString(directory.resolve("state"), "a longer text than the next");
        AtomicFile.replace(file, bytes("next"));
        assertThat(file).hasContent("next");
        assertThat(mode(file)).isEqualTo("rw-------");
        assertThat(directory).isDirectoryContaining(file::equals).satisfies(AtomicFileTest::holdsOneFile);
    }

    @Test
    void applies_the_permissions_that_the_caller_specifies() throws IOException {
        Path file = directory.resolve("unit");
        AtomicFile.replace(file, bytes("x"), "rwxr-xr-x");
        assertThat(mode(file)).isEqualTo("rwxr-xr-x");
    }

    @Test
    void readers_and_several_writers_see_whole_files_only() throws Exception {
        Path file = directory.resolve("state");
        AtomicFile.replace(file, bytes("0".repeat(100_000)));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var writers = threads.invokeAll(IntStream.range(1, 9)
                    .<Callable<Boolean>>mapToObj(digit -> () -> {
                        AtomicFile.replace(file, bytes(String.valueOf(digit).repeat(100_000)));
                        String read = Files.readString(file);
                        return read.length() == 100_000
                                && read.chars().distinct().count() == 1;
                    })
                    .toList());
            for (var writer : writers) assertThat(writer.get()).isTrue();
        }
        holdsOneFile(directory);
    }

    @Test
    void a_failed_write_leaves_the_old_file_and_nothing_else() throws IOException {
        Path taken = Files.createDirectory(directory.resolve("state"));
        Files.writeString(taken.resolve("inside"), "x");
        assertThatThrownBy(() -> AtomicFile.replace(taken, bytes("next"))).isInstanceOf(IOException.class);
        assertThat(taken.resolve("inside")).hasContent("x");
        holdsOneFile(directory);
    }

    private static void holdsOneFile(Path directory) {
        assertThat(directory.toFile().list()).hasSize(1);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
