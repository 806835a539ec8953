package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.junit.jupiter.api.Test;

class PasswdFilesTest {
    private static final Account ADA = new Account("ada", 70_001, 70_001, Path.of("/homes/ada"), "/bin/sh");

    @Test
    void lists_the_session_user_before_the_system_accounts() {
        assertThat(PasswdFiles.passwd(ADA, "root:x:0:0:root:/root:/bin/bash\n"))
                .isEqualTo("ada:x:70001:70001::/homes/ada:/bin/sh\nroot:x:0:0:root:/root:/bin/bash\n");
        assertThat(PasswdFiles.group(ADA, "root:x:0:\nstaff:x:50:ben"))
                .isEqualTo("ada:x:70001:\nroot:x:0:\nstaff:x:50:ben\n");
    }

    @Test
    void omits_system_accounts_with_the_same_name_or_id() {
        assertThat(PasswdFiles.passwd(
                        ADA, "ada:x:1001:1001::/home/ada:/bin/sh\nben:x:70001:1::/:/bin/sh\n# a remark\n"))
                .isEqualTo("ada:x:70001:70001::/homes/ada:/bin/sh\n# a remark\n");
    }

    @Test
    void a_new_file_keeps_the_users_line() {
        String before = PasswdFiles.passwd(ADA, "root:x:0:0::/root:/bin/sh\n");
        assertThat(PasswdFiles.refresh(before, "new:x:1:1::/:/bin/sh\n"))
                .isEqualTo("ada:x:70001:70001::/homes/ada:/bin/sh\nnew:x:1:1::/:/bin/sh\n");
    }

    @Test
    void other_users_follow_the_system_accounts_also_in_a_new_file() {
        String other = PasswdFiles.otherUser("postgres", 70_002);
        String before = PasswdFiles.withUserEntries(Map.of("passwd", "old:x:1:1::/:/bin/sh\n"), ADA, other)
                .get("passwd");
        assertThat(PasswdFiles.refresh(before, "postgres:x:2:2::/:/bin/sh\n"))
                .isEqualTo("ada:x:70001:70001::/homes/ada:/bin/sh\npostgres:x:2:2::/:/bin/sh\n" + other);
    }

    @Test
    void replaces_colons_and_newlines_in_the_home_path() {
        Account odd = new Account("ada", 70_001, 70_001, Path.of("/a:b\nc"), "/bin/sh");
        assertThat(PasswdFiles.passwd(odd, "")).isEqualTo("ada:x:70001:70001::/a?b?c:/bin/sh\n");
    }
}
