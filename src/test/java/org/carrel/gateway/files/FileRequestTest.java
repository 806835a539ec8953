package org.carrel.gateway.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FileRequestTest {
    @Test
    void repeated_slashes_after_a_folder_count_as_one() {
        assertThat(FileRequest.nameOf("/a//b///c%20d.html")).isEqualTo("a/b/c d.html");
    }
}
