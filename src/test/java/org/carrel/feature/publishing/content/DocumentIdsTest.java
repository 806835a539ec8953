package org.carrel.feature.publishing.content;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DocumentIdsTest {
    @Test
    void the_ids_in_bookmarks_never_change() {
        String guid = "00000000-0000-4000-8000-000000000000";
        assertThat(DocumentIds.ofLive(guid)).hasToString("3oaflyhagb6vuall");
        assertThat(DocumentIds.ofPreview(guid, 7)).hasToString("3oaflyhagbbaj56o");
        assertThat(DocumentIds.ofOutput(guid, "s1")).hasToString("3oaflyhagbateepr");
    }
}
