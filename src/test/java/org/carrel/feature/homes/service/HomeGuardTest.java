package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;

import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.feature.homes.api.HomeGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests changes to a home outside a session.
class HomeGuardTest {
    @Test
    void a_change_claims_the_home_prevents_a_move_and_is_replicated(@TempDir Path root) throws Exception {
        try (HomeClusterFixture cluster = new HomeClusterFixture(root)) {
            cluster.settle();
            HomeClusterFixture.Machine n1 = cluster.node(1);
            n1.homes.use(ADA, false).close();
            assertThat(n1.registry.of(ADA)).isEmpty();
            try (Closeable _ = n1.homes.use(ADA, true)) {
                n1.launcher.awaitHome(ADA);
                Files.writeString(n1.home().resolve("a"), "1");
                assertThat(n1.homeService
                                .open(HomeService.Order.ofArchive(ADA, cluster.node(2).name))
                                .toString())
                        .contains("being written");
            }
            cluster.replicate(n1);
            try (Closeable _ = n1.homes.use(ADA, true)) {
                Files.writeString(n1.home().resolve("b"), "2");
            }
            cluster.replicate(n1);
            assertThat(cluster.replicaNode().replicaDirectory().resolve("files/b"))
                    .hasContent("2");
            assertThatThrownBy(() -> cluster.node(2).homes.use(ADA, true))
                    .hasMessageContaining("is on n1")
                    .isInstanceOfSatisfying(
                            HomeGuard.Moving.class, it -> assertThat(it.node()).isEqualTo(n1.name));
            n1.homeService.open(HomeService.Order.ofArchive(ADA, cluster.node(2).name));
            assertThatThrownBy(() -> n1.homes.use(ADA, true))
                    .hasMessageContaining("being moved")
                    .isInstanceOf(HomeGuard.Moving.class);
        }
    }
}
