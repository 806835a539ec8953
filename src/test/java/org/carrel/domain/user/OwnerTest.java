package org.carrel.domain.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Owner.Unnamed;
import org.junit.jupiter.api.Test;

class OwnerTest {
    /// As they stand in journals, ledgers, files of uids and on the wire.
    private static final Map<String, Owner> WRITTEN = Map.of(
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
    void what_is_written_is_read_and_written_again() {
        WRITTEN.forEach((name, owner) -> {
            assertThat(Owner.parse(name)).isEqualTo(owner);
            assertThat(owner.value()).isEqualTo(name);
            assertThat(owner).hasToString(name);
        });
    }

    @Test
    void a_person_has_no_name_of_another_owner() {
        WRITTEN.forEach((name, owner) -> {
            assertThat(UserId.isWellFormed(name)).as(name).isEqualTo(owner instanceof UserId);
            if (!(owner instanceof UserId))
                assertThatThrownBy(() -> new UserId(name)).hasMessageContaining("cannot be used to sign in");
        });
    }

    @Test
    void no_owner_has_a_name_that_could_not_be_written() {
        for (String name : List.of("", "_service.Ä", "_app.a b", "_visitor.a|b", "_warm." + "a".repeat(60)))
            assertThatThrownBy(() -> Owner.parse(name)).as(name).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void visitors_of_one_address_are_known_by_their_names() {
        assertThat(new Visitor("aaaaaaaa.bbbbbbbbbbbbbbbb").network()).isEqualTo("aaaaaaaa");
    }
}
