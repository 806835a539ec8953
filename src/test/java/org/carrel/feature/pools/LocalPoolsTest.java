package org.carrel.feature.pools;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.config.Configuration.Loaded;
import org.carrel.feature.pools.service.PoolSettings;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalPoolsTest {
    @TempDir
    private Path temp;

    @Test
    void only_gateways_with_the_order_signing_key_manage_pools() throws Exception {
        Path key = temp.resolve("key");
        ClusterKey.create(key, new ClusterName("lab"), Instant.now());
        Optional<ClusterKey> gateway = Optional.of(ClusterKey.open(key));
        Optional<ClusterKey> agent = Optional.of(joinedAsAgent(key));
        List<PoolSettings> pools = pools();
        assertThat(LocalPools.managed(pools, Optional.empty(), () -> false)).isEqualTo(pools);
        assertThat(LocalPools.managed(pools, gateway, () -> true)).isEqualTo(pools);
        assertThat(LocalPools.managed(pools, gateway, () -> false)).isEmpty();
        assertThat(LocalPools.managed(pools, agent, () -> true)).isEmpty();
        assertThat(LocalPools.alerts(pools, pools)).isEmpty();
        assertThat(LocalPools.alerts(pools, List.of()))
                .extracting(Alert::what)
                .contains("this node cannot manage the pool warm because the node does not have the gateway role");
    }

    /// Changes the key directory to the state that `carrel join` creates after `carrel invite --roles agent`.
    private static ClusterKey joinedAsAgent(Path key) throws Exception {
        Files.delete(key.resolve("ca.key"));
        Files.move(key.resolve("secret"), key.resolve("callsigns"));
        Files.createFile(
                key.resolve("issuers"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return ClusterKey.open(key);
    }

    private List<PoolSettings> pools() throws Exception {
        Path file = Files.writeString(
                temp.resolve("carrel.yaml"),
                "pools:\n  cold: {image: ami-1, type: t3.large}\n  warm: {image: ami-1, type: t3.large, agent: 8786}\n");
        return switch (Features.ALL.configuration(Optional.of(file)).load()) {
            case Loaded.Usable(var settings, var _) -> settings.of(PoolSettings.SECTION);
            case Loaded.Unusable(var report) -> throw new AssertionError(report.pretty());
        };
    }
}
