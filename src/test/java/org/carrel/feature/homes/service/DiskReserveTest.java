package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
    @Test
    void copies_pause_below_the_reserve_whatever_the_percentage_is() {
        assertThat(new DiskReserve(0, () -> 10, () -> true).problem(0)).isPresent();
        assertThat(new DiskReserve(0, () -> 10, () -> false).problem(0)).isEmpty();
    }

    @Test
    void measuresTheDiskBeforeTheDirectoryExists(@TempDir Path state) {
        Path homes = state.resolve("homes");

        assertThat(DiskReserve.of(homes, 0).problem(0)).isEmpty();
        assertThat(DiskReserve.of(homes, 101).problem(0).orElseThrow()).contains("less than 101%");
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.LOOP_DEVICE})
    void space_that_is_reserved_for_root_does_not_count_as_used(@TempDir Path root) throws Exception {
        try (LoopDisk disk = new LoopDisk(root.resolve("disk"), 16, 50)) {
            DiskReserve reserve = DiskReserve.of(disk.at(), 80);
            assertThat(reserve.problem(0)).isEmpty();
            Files.write(disk.at().resolve("data"), new byte[3 << 20]);
            assertThat(reserve.problem(0)).isPresent();
        }
    }
}
