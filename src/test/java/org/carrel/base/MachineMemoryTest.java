package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineMemoryTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({
        "4:memory:/a/b, false, memory/a/b/memory.limit_in_bytes, 1000",
        "4:memory:/a/b, true,  memory/a/memory.limit_in_bytes,   1000",
        "4:memory:/a/b, false, memory/memory.limit_in_bytes,     1000",
        "4:memory:/a/b, false, memory/c/memory.limit_in_bytes,   8192",
        "0::/,          false, memory.max,                       1000",
        "0::/a/b,       false, a/memory.max,                     1000",
        "0::/a/b,       false, a/b/memory.max,                   8192",
        "0::/a/b,       true,  a/memory.max,                     8192",
        "0::/a/b,       true,  memory.max,                       1000"
    })
    void a_limit_counts_if_it_covers_the_sessions(String own, boolean hasSystemd, String limited, long usable)
            throws IOException {
        write("proc/meminfo", "MemTotal:    8 kB");
        write("proc/self/cgroup", own);
        write("sys/fs/cgroup/" + limited, "1000");
        if (hasSystemd) Files.createDirectories(root.resolve("run/systemd/system"));
        assertThat(new MachineMemory(root).usableBytes()).isEqualTo(usable);
    }

    private void write(String file, String line) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), line + "\n");
    }
}
