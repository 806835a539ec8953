package org.carrel.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FreeSpaceTest {
    private static final long START = 64L << 20;

    @Test
    void the_reserve_grows_with_the_disk_within_limits() {
        assertThat(FreeSpace.reserveOf(2L << 30, START)).isEqualTo(512L << 20);
        assertThat(FreeSpace.reserveOf(20L << 30, START)).isEqualTo((2L << 30) + START);
        assertThat(FreeSpace.reserveOf(1L << 40, START)).isEqualTo((5L << 30) + START);
    }

    @Test
    void an_administrator_can_turn_the_reserve_off() {
        assertThat(FreeSpace.reserveOf(2L << 30, 0)).isZero();
    }

    @Test
    void a_missing_directory_is_not_low_on_space(@TempDir Path directory) {
        assertThat(FreeSpace.of(directory.resolve("missing"), START).isLow()).isFalse();
    }
}
