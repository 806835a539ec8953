package org.carrel.domain.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

class RightsTest {
    @Test
    void a_revocation_wins_over_any_number_of_concurrent_grants() {
        Right revoked = Right.GIVEN.revoke("a");
        Right toggled = Right.GIVEN.revoke("b").grant().revoke("b").grant();
        assertThat(revoked.merged(toggled).inForce()).isFalse();
    }

    @Test
    void a_grant_lifts_the_revocations_that_it_has_seen() {
        Right revoked = Right.GIVEN.revoke("a").merged(Right.GIVEN.revoke("b"));
        assertThat(revoked.grant().merged(revoked).inForce()).isTrue();
    }

    @Test
    void revoking_again_wins_over_a_grant_that_saw_only_the_first_revocation() {
        Right revoked = Right.GIVEN.revoke("a");
        assertThat(revoked.revoke("a").merged(revoked.grant()).inForce()).isFalse();
    }

    @Test
    void members_are_merged_separately() {
        Rights before = Rights.of(Set.of("admin", "staff"));
        Rights demoted = before.set(Set.of("staff"), "a");
        Rights extended = before.set(Set.of("admin", "staff", "stats"), "b");
        assertThat(demoted.merged(extended).inForce()).containsExactlyInAnyOrder("staff", "stats");
    }

    @Test
    void a_revocation_of_all_other_members_reaches_members_that_only_another_node_knows() {
        Rights complete = new Rights(Map.of(), Right.NEVER_GIVEN.revoke("a")).set(Set.of("staff"), "a");
        assertThat(complete.merged(Rights.of(Set.of("admin", "staff"))).inForce())
                .containsExactly("staff");
    }

    @Test
    void sets_converge_in_any_order() {
        MergeLaws.check(
                Rights.NONE,
                Rights::merged,
                (grants, writer, random) -> grants.set(
                        Stream.of("a", "b", "c")
                                .filter(_ -> random.nextBoolean())
                                .collect(Collectors.toSet()),
                        writer));
    }
}
