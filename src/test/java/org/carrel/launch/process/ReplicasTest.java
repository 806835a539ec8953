package org.carrel.launch.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;
import org.carrel.port.ReplicaFiles;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two machines' directories and the real rsync; only the way between them is shorter.
@Needs(RSYNC)
class ReplicasTest {
    private static final UserId ADA = new UserId("ada");
    private static final long FAST = 1 << 30;

    @TempDir
    Path root;

    private ProcessLauncher n1;
    private ProcessLauncher n2;
    private Path home;
    private Path replica;

    @BeforeEach
    void open() throws IOException {
        n1 = ProcessLauncher.ofOneUid(Directories.below(root.resolve("n1"), root.resolve("r1")));
        n2 = ProcessLauncher.ofOneUid(Directories.below(root.resolve("n2"), root.resolve("r2")));
        home = n1.home(ADA).orElseThrow();
        replica = n2.home(ADA).orElseThrow().resolveSibling(".replica.ada");
        Files.createDirectories(home);
    }

    @AfterEach
    void close() throws Exception {
        n1.close();
        n2.close();
    }

    private interface Receiving<T> {
        T over(ReplicaFiles files, InputStream from, OutputStream to) throws Exception;
    }

    private <T> T between(Receiving<T> receiving) throws Exception {
        Pipe there = Pipe.open();
        Pipe back = Pipe.open();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                InputStream fromHome = Channels.newInputStream(there.source());
                OutputStream toHome = Channels.newOutputStream(back.sink())) {
            threads.submit(() -> {
                n1.replicas()
                        .orElseThrow()
                        .serve(ADA, Channels.newInputStream(back.source()), Channels.newOutputStream(there.sink()));
                return null;
            });
            return receiving.over(n2.replicas().orElseThrow(), fromHome, toHome);
        }
    }

    private String copy() throws Exception {
        return between((files, from, to) -> files.receive(ADA, FAST, from, to));
    }

    private boolean returned() throws Exception {
        return between((files, from, to) -> files.receiveBeside(ADA, "from n1", FAST, from, to));
    }

    @Test
    void a_replica_has_all_but_what_nobody_misses() throws Exception {
        Files.createDirectories(home.resolve("a directory"));
        Files.writeString(home.resolve("a directory/ü\n'$x"), "dear");
        Files.createSymbolicLink(home.resolve("link"), Path.of("/nowhere/at all"));
        Files.writeString(home.resolve("run.sh"), "#!/bin/sh\n").toFile().setExecutable(true);
        Files.createDirectories(home.resolve(".cache"));
        Files.writeString(home.resolve(".cache/page"), "made again");
        Files.writeString(home.resolve("large"), "left out by its user");
        Files.writeString(home.resolve(".rsync-filter"), "- /large\n");
        assertThat(new ProcessBuilder("mkfifo", home.resolve("fifo").toString())
                        .start()
                        .waitFor())
                .isZero();

        assertThat(copy()).isEmpty();
        Path files = replica.resolve("files");
        assertThat(files.resolve("a directory/ü\n'$x")).hasContent("dear");
        assertThat(Files.readSymbolicLink(files.resolve("link"))).isEqualTo(Path.of("/nowhere/at all"));
        assertThat(files.resolve("run.sh").toFile().canExecute()).isTrue();
        try (Stream<Path> all = Files.list(files)) {
            assertThat(all.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("a directory", "link", "run.sh", ".rsync-filter");
        }
    }

    @Test
    void what_is_replaced_or_deleted_is_kept_beside_the_replica() throws Exception {
        Files.writeString(home.resolve("note"), "first");
        Files.writeString(home.resolve("gone"), "deleted by mistake");
        copy();
        Files.writeString(home.resolve("note"), "written half");
        Files.delete(home.resolve("gone"));
        copy();
        assertThat(replica.resolve("files/note")).hasContent("written half");
        assertThat(replica.resolve("files/gone")).doesNotExist();
        Path older;
        try (Stream<Path> days = Files.list(replica.resolve("older"))) {
            older = days.findFirst().orElseThrow();
        }
        assertThat(older.resolve("note")).hasContent("first");
        assertThat(older.resolve("gone")).hasContent("deleted by mistake");
    }

    @Test
    void the_replica_becomes_the_home_and_what_was_there_is_set_aside() throws Exception {
        Files.writeString(home.resolve("note"), "dear");
        copy();
        Path there = n2.home(ADA).orElseThrow();
        Files.createDirectories(there);
        Files.writeString(there.resolve("of before"), "kept");
        n2.replicas().orElseThrow().restore(ADA);
        assertThat(there.resolve("note")).hasContent("dear");
        assertThat(there.resolve("of before")).doesNotExist();
        assertThatThrownBy(() -> n2.replicas().orElseThrow().restore(ADA)).hasMessageContaining("no replica");
        n2.replicas().orElseThrow().discard(ADA);
        assertThat(replica).doesNotExist();
        assertThat(there.resolve("note")).hasContent("dear");
    }

    @Test
    void what_differs_on_a_machine_that_returned_comes_beside_the_present_files() throws Exception {
        Files.writeString(home.resolve("same"), "the same");
        Files.writeString(home.resolve("large"), "left out of replicas");
        Files.writeString(home.resolve(".rsync-filter"), "- /large\n");
        Files.writeString(home.resolve("note"), "before");
        copy();
        n2.replicas().orElseThrow().restore(ADA);
        Path there = n2.home(ADA).orElseThrow();
        assertThat(there.resolve("large")).doesNotExist();
        Files.copy(home.resolve("large"), there.resolve("large"), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(returned()).isFalse();
        assertThat(there.resolve("from n1")).doesNotExist();

        Files.delete(there.resolve("large"));
        Files.createDirectories(home.resolve("empty"));
        Files.writeString(home.resolve("note"), "written before the machine died");
        Files.writeString(there.resolve("note"), "written since");
        assertThat(returned()).isTrue();
        assertThat(there.resolve("note")).hasContent("written since");
        try (Stream<Path> beside = Files.list(there.resolve("from n1"))) {
            assertThat(beside).containsExactlyInAnyOrder(there.resolve("from n1/note"), there.resolve("from n1/large"));
        }
        assertThat(there.resolve("from n1/note")).hasContent("written before the machine died");
    }

    @Test
    void a_transfer_that_breaks_off_says_so_and_leaves_the_replica() throws Exception {
        Files.writeString(home.resolve("note"), "first");
        copy();
        assertThatThrownBy(() -> n2.replicas()
                        .orElseThrow()
                        .receive(ADA, FAST, InputStream.nullInputStream(), OutputStream.nullOutputStream()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("could not copy the home directory");
        assertThat(replica.resolve("files/note")).hasContent("first");
        assertThat(Files.exists(replica, LinkOption.NOFOLLOW_LINKS)).isTrue();
    }
}
