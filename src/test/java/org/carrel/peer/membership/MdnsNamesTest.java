package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.domain.machine.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MdnsNamesTest {
    private static final NodeId ID = new NodeId("00000000000000a1");
    private final MdnsNames ours = new MdnsNames(new byte[32]);

    @Test
    void nodes_with_the_same_key_recognize_each_others_names() {
        String name = ours.of(ID);
        assertThat(name).startsWith(ID.value()).hasSizeLessThan(64);
        assertThat(new MdnsNames(new byte[32]).isOurs(name)).isTrue();
    }

    @Test
    void rejects_a_name_with_a_different_key_or_an_altered_id() {
        byte[] other = new byte[32];
        other[31] = 1;
        String name = ours.of(ID);
        assertThat(new MdnsNames(other).isOurs(name)).isFalse();
        assertThat(ours.isOurs(name.replace("a1-", "a2-"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", "00000000000000a1", "00000000000000a1-", "-0011223344556677", "é-\u0000", "a-b-c"})
    void rejects_a_malformed_name(String name) {
        assertThat(ours.isOurs(name)).isFalse();
    }
}
