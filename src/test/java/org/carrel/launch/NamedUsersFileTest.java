package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.ProcessSpec;
import org.junit.jupiter.api.Test;

class NamedUsersFileTest {
    @Test
    void a_list_that_is_too_long_for_a_startup_file_is_shortened() {
        List<UserId> users = IntStream.range(0, 10_000)
                .mapToObj(i -> new UserId("student" + i))
                .toList();
        Map<String, String> files = ProcessSpec.validateFiles(Map.of(NamedUsersFile.NAME, NamedUsersFile.text(users)));
        List<UserId> named = NamedUsersFile.read(files).toList();
        assertThat(named).hasSizeGreaterThan(5_000).isEqualTo(users.subList(0, named.size()));
    }

    @Test
    void a_line_that_is_not_a_user_name_is_ignored() {
        assertThat(NamedUsersFile.read(Map.of(NamedUsersFile.NAME, "ben:x:0:0\n\n+\nada\n")))
                .containsExactly(new UserId("ada"));
    }
}
