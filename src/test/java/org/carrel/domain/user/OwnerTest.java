package org.carrel.domain.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Owner.Unnamed;
import org.junit.jupiter.api.Test;

class OwnerTest {
    /// Owners by their serialized names, as used in journals, ledgers, UID files and messages between nodes.
    private static final Map<String, Owner> OWNERS_BY_NAME = Map.of(
            "ada",
            new UserId("ada"),
            "_77-b",
            new UserId("_77-b"),
            "_service.site",
            Role.SERVICE.of("site"),
            "_app.faithful",
            Role.ITSELF.of("faithful"),
            "_warm.faithful",
            Role.WARM.of("faithful"),
            "_shared.faithful",
            Role.SHARED.of("faithful"),
            "_visitor.aaaaaaaa.bbbbbbbbbbbbbbbb",
            new Visitor("aaaaaaaa.bbbbbbbbbbbbbbbb"),
            "_visitors",
            Unnamed.VISITORS,
            "_anybody",
            Unnamed.ANYBODY);

    @Test
    void owner_names_round_trip() {
        OWNERS_BY_NAME.forEach((name, owner) -> {
            assertThat(Owner.parse(name)).isEqualTo(owner);
            assertThat(owner.value()).isEqualTo(name);
            assertThat(owner).hasToString(name);
        });
    }

    @Test
    void a_user_cannot_have_the_name_of_an_internal_owner() {
        OWNERS_BY_NAME.forEach((name, owner) -> {
            assertThat(UserId.isWellFormed(name)).as(name).isEqualTo(owner instanceof UserId);
            if (!(owner instanceof UserId))
                assertThatThrownBy(() -> new UserId(name)).hasMessageContaining("cannot be used to sign in");
        });
    }

    @Test
    void rejects_malformed_owner_names() {
        for (String name : List.of("", "_service.Ä", "_app.a b", "_visitor.a|b", "_warm." + "a".repeat(60)))
            assertThatThrownBy(() -> Owner.parse(name)).as(name).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_visitors_name_identifies_their_network() {
        assertThat(new Visitor("aaaaaaaa.bbbbbbbbbbbbbbbb").network()).isEqualTo("aaaaaaaa");
    }
}
