package org.carrel.domain.user;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupMappingTest {
    private final GroupMapping mapping =
            new GroupMapping(Map.of("stats", Set.of("CN=Statistics,DC=lab", "stat-staff"), "admin", Set.of("ops")));

    @Test
    void ignores_unmapped_groups() {
        assertThat(mapping.toLocalGroups(Set.of("admin", "stats", "everybody"))).isEmpty();
    }

    @Test
    void any_mapped_name_matches_ignoring_case() {
        assertThat(mapping.toLocalGroups(Set.of("cn=statistics,dc=LAB"))).containsExactly("stats");
        assertThat(mapping.toLocalGroups(Set.of("Stat-Staff", "OPS"))).containsExactly("admin", "stats");
    }
}
