package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UnreadableFilesTest {
    private final UnreadableFiles files = new UnreadableFiles();

    @Test
    void any_number_of_harmless_warnings_does_not_hide_an_unreadable_file() {
        for (int i = 0; i < 1000; i++) {
            files.accept("/bin/tar: ./log: file changed as we read it");
            files.accept("/bin/tar: ./s: socket ignored");
            files.accept("/bin/tar: ./tmp: File removed before we read it");
        }
        files.accept("/bin/tar: ./data: Warning: Read error at byte 0, while reading 512 bytes: Input/output error");
        assertThat(files.messages())
                .containsExactly("data: Read error at byte 0, while reading 512 bytes: Input/output error");
    }

    @Test
    void a_long_list_ends_with_the_number_of_further_files() {
        for (int i = 0; i < UnreadableFiles.MAX_NAMED + 7; i++)
            files.accept("/bin/tar: ./" + i + ": Warning: Cannot open: Permission denied");
        assertThat(files.messages()).hasSize(UnreadableFiles.MAX_NAMED + 1).endsWith("7 more files");
    }
}
