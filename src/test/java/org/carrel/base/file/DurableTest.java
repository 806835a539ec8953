package org.carrel.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs(Needs.Thing.LOOP_DEVICE)
class DurableTest {
    @TempDir
    Path root;

    @Test
    void a_renamed_file_survives_a_power_cut() throws IOException {
        try (LoopDisk disk = new LoopDisk(root.resolve("disk"))) {
            Path backup = root.resolve("disk/lab.age");
            Durable.rename(Files.writeString(root.resolve("disk/lab.age.part"), "all homes"), backup);
            disk.cutPower();
            assertThat(backup).hasContent("all homes");
        }
    }

    @Test
    void trees_are_flushed_on_each_file_system() throws IOException {
        Path first = root.resolve("first");
        Path second = root.resolve("second");
        try (LoopDisk _ = new LoopDisk(first);
                LoopDisk disk = new LoopDisk(second)) {
            Path file = Files.writeString(
                    Files.createDirectory(second.resolve("apps")).resolve("app.R"), "shinyApp()");
            Durable.flushTrees(List.of(first, second));
            disk.cutPower();
            assertThat(file).hasContent("shinyApp()");
        }
    }
}
