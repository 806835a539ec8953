package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.junit.jupiter.api.Test;

class ContainerSpecTest {
    private static final ContainerSpec CONTAINED = new ContainerSpec(
            new SessionId("k7m2p4q6r3s5t5v6"),
            "/var/lib/carrel/boxes",
            "rocker/shiny:4",
            new ContainerSpec.Program(List.of("/usr/bin/env"), List.of("R"), Map.of("LANG", "C.UTF-8"), ""),
            new ContainerSpec.User(70_002, 70_002, List.of(44)),
            "none",
            List.of(),
            new ContainerSpec.Allocation(
                    new ResourceLimits(500, 2500, 1L << 30),
                    List.of("GPU-1"),
                    "carrel-node1.slice",
                    new MemoryRules(900, 4096, 8192, OptionalInt.of(0))),
            Map.of(),
            true);

    @Test
    void the_container_specification_survives_a_json_round_trip() {
        assertThat(ContainerSpec.of(CONTAINED.json())).isEqualTo(CONTAINED);
    }

    @Test
    void the_cpu_limit_is_a_quota_that_may_exceed_the_machines_cores() {
        assertThat(CONTAINED.json().path("HostConfig").path("CpuQuota").asLong())
                .isEqualTo(250_000);
        assertThat(CONTAINED.json().path("HostConfig").has("NanoCpus")).isFalse();
    }
}
