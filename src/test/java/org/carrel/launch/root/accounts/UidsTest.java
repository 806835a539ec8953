package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UidsTest {
    private static final Owner VISITOR = new Visitor("a");

    @TempDir
    Path temporary;

    @Test
    void removing_a_visitors_files_does_not_block_uid_allocation() throws Exception {
        Uids uids = new Uids(temporary.resolve("uids"));
        int left = uids.of(VISITOR);
        List<Integer> meanwhile = new ArrayList<>();
        uids.release(VISITOR, uid -> {
            assertThat(uid).isEqualTo(left);
            FutureTask<Integer> start = new FutureTask<>(() -> uids.of(new UserId("ada")));
            Thread.ofVirtual().start(start);
            try {
                meanwhile.add(start.get(30, TimeUnit.SECONDS));
            } catch (Exception waited) {
                throw new IOException("ada's session can't start", waited);
            }
            // A second release must fail, because it could kill the processes of the uid's next owner.
            assertThatThrownBy(() -> uids.release(VISITOR, _ -> {})).hasMessageContaining("already");
        });
        assertThat(meanwhile).hasSize(1).doesNotContain(left);
        uids.release(VISITOR, _ -> {
            throw new IOException("it is gone");
        });
    }

    @Test
    void a_uid_that_may_still_own_files_is_not_reused() throws Exception {
        Uids uids = new Uids(temporary.resolve("uids"));
        int before = uids.of(new UserId("ada"));
        uids.retire(new UserId("ada"));
        assertThat(uids.cached(new UserId("ada"))).isEmpty();
        assertThat(uids.of(new UserId("ben"))).isNotEqualTo(before);
    }

    @Test
    void a_node_with_outdated_assignments_does_not_retire_the_uid_of_a_namesake() throws Exception {
        UserId ada = new UserId("ada");
        Uids one = new Uids(temporary.resolve("uids"));
        Uids other = new Uids(temporary.resolve("uids"));
        assertThat(one.of(ada)).isEqualTo(other.of(ada));
        one.retire(ada);
        int namesake = one.of(ada);

        other.retire(ada);
        assertThat(other.cached(ada)).contains(namesake);
    }

    @Test
    void visitor_uids_do_not_overlap_with_the_user_uids_of_another_installation() throws Exception {
        Uids uids = new Uids(temporary.resolve("uids"));
        Uids anothers = new Uids(temporary.resolve("anothers"));
        for (int i = 0; i < 20; i++)
            assertThat(uids.of(new Visitor("v" + i)))
                    .isGreaterThan(anothers.of(new UserId("u" + i)) + 1_000)
                    .isLessThanOrEqualTo(Uids.LAST);
    }
}
