package org.carrel.feature.publishing.model;

import java.util.List;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

/// Tests the merging of a pin's deleted versions.
class DeletedVersionsTest {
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
