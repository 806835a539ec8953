package org.carrel.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.cluster.FileUsers;
import org.carrel.domain.machine.NodeName;
import org.junit.jupiter.api.Test;

class UsersFileMismatchAlertsTest {
    private static final NodeName N2 = new NodeName("n2");

    private static FileUsers file(Map<String, String> users) {
        return new FileUsers(users.toString(), new TreeMap<>(users));
    }

    @Test
    void lists_the_users_whose_entries_differ_or_are_missing() {
        FileUsers here = file(Map.of("ada", "1", "ben", "2", "cyd", "3"));
        FileUsers there = file(Map.of("ada", "1", "ben", "9", "dan", "4"));
        assertThat(UsersFileMismatchAlerts.alert(N2, here, there).what())
                .isEqualTo("the users file on n2 differs from the one on this node; affected users: ben, cyd, dan");
    }

    @Test
    void abbreviates_long_lists_and_compares_truncated_files_only_where_they_overlap() {
        Map<String, String> many = IntStream.range(0, FileUsers.MAX_USERS)
                .boxed()
                .collect(Collectors.toMap("u%05d"::formatted, String::valueOf));
        FileUsers none = file(Map.of("x", "1"));
        assertThat(UsersFileMismatchAlerts.alert(N2, file(many), none).what())
                .endsWith("affected users: u00000, u00001, u00002, u00003, u00004 and 9995 more");
    }
}
