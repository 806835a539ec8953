package org.carrel.feature.files.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.homes.api.HomeGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests file operations that meet a move of their home.
class MovingHomeFilesTest {
    @Test
    void an_upload_waits_for_a_move_and_holds_the_home_until_it_ends(@TempDir Path directory) throws Exception {
        try (FilesFixture fixture = new FilesFixture(directory)) {
            Path home = fixture.home("ada");
            AtomicInteger attempts = new AtomicInteger();
            AtomicInteger holds = new AtomicInteger();
            fixture.guard = (_, _) -> {
                if (attempts.incrementAndGet() == 1) throw new HomeGuard.Moving(new NodeName("n1"), "moving");
                holds.incrementAndGet();
                return holds::decrementAndGet;
            };

            fixture.files().write(fixture.account("ada"), new HomePath("a.txt"), false, out -> {
                assertThat(holds).hasValue(1);
                out.write('x');
            });

            assertThat(home.resolve("a.txt")).hasContent("x");
            assertThat(holds).hasValue(0);
        }
    }

    @Test
    void a_read_follows_the_home_to_its_new_node_instead_of_finding_nothing(@TempDir Path directory) throws Exception {
        try (FilesFixture fixture = new FilesFixture(directory)) {
            fixture.guard = (_, _) -> {
                throw new HomeGuard.Moving(new NodeName("n2"), "moved");
            };

            assertThatThrownBy(() -> fixture.files().describe(fixture.account("ada"), HomePath.ROOT, FileSource.HOME))
                    .isInstanceOf(FileFailure.class)
                    .hasMessageContaining("on n2, which is not responding");
        }
    }
}
