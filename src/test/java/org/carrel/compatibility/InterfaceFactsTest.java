package org.carrel.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which differences between two versions count as breaking changes.
class InterfaceFactsTest {
    @Test
    void an_optional_addition_is_not_a_break() {
        assertThat(breaks("a: object", "a: object\na.b: string")).isEmpty();
    }

    @Test
    void a_removal_is_a_break() {
        assertThat(breaks("a: object\na.b: string", "a: object")).containsExactly("removed or renamed: a.b: string");
    }

    @Test
    void a_type_change_is_a_break() {
        assertThat(breaks("a: string", "a: integer")).containsExactly("changed: a: string, but is now [integer]");
    }

    @Test
    void a_new_requirement_is_a_break_only_where_the_parent_was_released() {
        assertThat(breaks("a: object", "a: object\na.b: string (required)\nc: object\nc.d: string (required)"))
                .containsExactly("newly required: a.b: string (required)");
    }

    @Test
    void an_input_may_become_optional_but_not_required() {
        String optional = "stop: command\nstop --yes: option";
        assertThat(breaks(optional + " (required)", optional)).isEmpty();
        assertThat(breaks(optional, optional + " (required)")).hasSize(1);
    }

    @Test
    void an_output_may_not_become_optional() {
        assertThat(breaks("a: string", "a: string (always sent)")).isEmpty();
        assertThat(breaks("a: string (always sent)", "a: string"))
                .containsExactly("no longer always sent: a: string (always sent)");
    }

    private static List<String> breaks(String released, String current) {
        return InterfaceFacts.parse(current.lines().toList())
                .breaksSince(InterfaceFacts.parse(released.lines().toList()));
    }
}
