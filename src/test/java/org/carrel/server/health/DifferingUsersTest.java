package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.domain.machine.NodeName;
import org.carrel.auth.identity.FileUsers;
import org.junit.jupiter.api.Test;

class DifferingUsersTest {
    private static final NodeName N2 = new NodeName("n2");

    private static FileUsers file(Map<String, String> users) {
        return new FileUsers(users.toString(), new TreeMap<>(users));
    }

    @Test
    void who_has_another_line_or_none_is_named() {
        FileUsers here = file(Map.of("ada", "1", "ben", "2", "cyd", "3"));
        FileUsers there = file(Map.of("ada", "1", "ben", "9", "dan", "4"));
        assertThat(DifferingUsers.trouble(N2, here, there).what())
                .isEqualTo("the users file on n2 differs from the one on this node; affected users: ben, cyd, dan");
    }

    @Test
    void of_many_some_are_named_and_of_files_told_in_part_only_what_both_parts_reach() {
        Map<String, String> many = IntStream.range(0, FileUsers.MOST)
                .boxed()
                .collect(Collectors.toMap("u%05d"::formatted, String::valueOf));
        FileUsers none = file(Map.of("x", "1"));
        assertThat(DifferingUsers.trouble(N2, file(many), none).what())
                .endsWith("affected users: u00000, u00001, u00002, u00003, u00004 and 9995 more");
    }
}
