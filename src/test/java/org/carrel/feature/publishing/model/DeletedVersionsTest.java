package org.carrel.feature.publishing.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

/// Tests the merging of a pin's deleted versions.
class DeletedVersionsTest {
    @Test
    void the_record_keeps_as_many_entries_as_on_a_node_with_0_10_0() {
        var deleted = new DeletedVersions(IntStream.range(0, 150)
                .mapToObj(id -> new DeletedVersions.Version(id, id))
                .toList());
        assertThat(deleted.versions()).hasSize(100);
    }

    @Test
    void merging_converges_although_old_entries_are_dropped() {
        MergeLaws.check(
                new DeletedVersions(List.of()),
                DeletedVersions::merged,
                (known, _, random) -> known.merged(new DeletedVersions(random.ints(30, 0, 1000)
                        .mapToObj(id -> new DeletedVersions.Version(id / 2, id))
                        .toList())));
    }
}
