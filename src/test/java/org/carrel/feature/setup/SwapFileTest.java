package org.carrel.feature.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.carrel.server.host.SystemPackages;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwapFileTest implements SystemPackages.Tools {
    private static final int SIZE = 4096;
    private static final String FSTAB = "#/var/carrel.swap none swap\n/dev/sda1 / ext4";

    @TempDir
    Path root;

    private Path file;
    private SwapFile swap;
    private boolean refusesSwap;

    @BeforeEach
    void createMachine() throws IOException {
        for (String name : List.of("etc", "proc", "var")) Files.createDirectory(root.resolve(name));
        Files.writeString(root.resolve("etc/fstab"), FSTAB);
        file = root.resolve("var/carrel.swap");
        swap = new SwapFile(root, this);
    }

    @Test
    void the_file_is_private_and_a_second_run_changes_nothing() throws Exception {
        swap.turnOn(SIZE);
        swap.turnOn(SIZE);
        assertThat((int) Files.getAttribute(file, "unix:mode") & 0777).isEqualTo(0600);
        assertThat(root.resolve("etc/fstab")).hasContent(FSTAB + "\n/var/carrel.swap none swap nofail 0 0");
    }

    @Test
    void zram_alone_does_not_count_as_swap() throws Exception {
        Files.writeString(root.resolve("proc/meminfo"), "SwapTotal:  1024 kB\n");
        Files.writeString(root.resolve("proc/swaps"), "Filename Type\n/dev/zram0 partition\n");
        assertThat(swap.machineHasSwap()).isFalse();
        Files.writeString(root.resolve("proc/swaps"), "Filename Type\n/dev/zram0 partition\n/dev/sda2 partition\n");
        assertThat(swap.machineHasSwap()).isTrue();
    }

    @Test
    void an_existing_file_is_never_overwritten() throws Exception {
        Files.writeString(file, "mine");
        assertThatThrownBy(() -> swap.turnOn(4)).hasMessageContaining("already exists");
        assertThat(file).hasContent("mine");
    }

    @Test
    void a_failure_leaves_nothing_behind() {
        assertThatThrownBy(() -> swap.turnOn(1L << 50)).hasMessageContaining("fill the disk");
        refusesSwap = true;
        assertThatThrownBy(() -> swap.turnOn(SIZE)).hasMessageContaining("swapon failed");
        assertThat(file).doesNotExist();
        assertThat(root.resolve("etc/fstab")).hasContent(FSTAB);
    }

    @Override
    public int run(List<String> command, Duration timeout, Consumer<List<String>> lines) throws IOException {
        if (command.contains("fallocate")) Files.write(file, new byte[SIZE]);
        if (!command.contains("/sbin/swapon")) return 0;
        if (refusesSwap) return 255;
        Files.writeString(root.resolve("proc/swaps"), "/var/carrel.swap\tfile\n");
        return 0;
    }

    @Override
    public boolean isRoot() {
        return true;
    }

    @Override
    public boolean has(String program) {
        return true;
    }

    @Override
    public boolean hasShiny() {
        return true;
    }
}
