package org.carrel.launch.root.cgroups;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShutdownOrderTest {
    /// The expected names come from `systemd-escape --path`.
    @Test
    void the_network_and_the_file_systems_that_can_store_work_are_kept() {
        Map<String, String> mounts = Map.of(
                "/",
                "ext4",
                "/proc",
                "proc",
                "/run",
                "tmpfs",
                "/srv/nfs-homes",
                "nfs4",
                "/.é a.b",
                "xfs",
                "/" + "-".repeat(70),
                "xfs");
        assertThat(ShutdownOrder.unitsToKeep(mounts, "/srv/nfs-homes/ada"))
                .containsExactly("network.target", "srv-nfs\\x2dhomes.mount", "\\x2e\\xc3\\xa9\\x20a.b.mount");
    }

    @Test
    void the_sessions_home_is_kept_even_if_every_user_has_a_mount() {
        Map<String, String> mounts = new LinkedHashMap<>();
        for (int user = 0; user < 1000; user++) mounts.put("/home/u" + user, "nfs4");
        assertThat(ShutdownOrder.unitsToKeep(mounts, "/home/u999"))
                .contains("home-u999.mount")
                .hasSize(1 + ShutdownOrder.MAX_MOUNTS);
    }
}
