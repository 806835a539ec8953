package org.carrel.base.file;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextFileTest {
    private static final int MOST = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void the_mark_that_windows_puts_before_text_is_passed_over() throws IOException {
        assertThat(TextFile.read(file("\uFEFFgrößer\n", UTF_8), MOST)).isEqualTo("größer\n");
    }

    @Test
    void lines_end_alike_whatever_they_ended_in() throws IOException {
        assertThat(TextFile.read(file("a\r\nb\rc\n\r\n", UTF_8), MOST)).isEqualTo("a\nb\nc\n\n");
    }

    @Test
    void another_encoding_is_refused_with_file_line_and_remedy() throws IOException {
        refused(file("# list\r\nname=Büro\r\n", Charset.forName("windows-1252")))
                .hasMessage(directory + "/file:2: is not valid UTF-8; save the file as UTF-8");
    }

    @Test
    void utf_16_is_refused_by_its_name_with_and_without_its_mark() throws IOException {
        refused(file("name", UTF_16)).hasMessageContaining("UTF-16");
        refused(file("\uFEFFname", UTF_16LE)).hasMessageContaining("UTF-16");
        refused(file("name", UTF_16LE)).hasMessageContaining("UTF-16");
    }

    @Test
    void a_letter_that_stands_for_lost_ones_is_a_letter_too() throws IOException {
        assertThat(TextFile.read(file("\uFFFD", UTF_8), MOST)).isEqualTo("\uFFFD");
    }

    @Test
    void where_words_are_plain_a_comment_may_be_in_another_encoding() throws IOException {
        Path file = file("# Büro\nn2\n", Charset.forName("windows-1252"));
        assertThat(TextFile.readPlain(file, MOST)).endsWith("\nn2\n");
    }

    @Test
    void a_file_that_is_too_large_is_refused_with_its_bound() throws IOException {
        Path file = file("12345", UTF_8);
        assertThat(TextFile.read(file, 5)).isEqualTo("12345");
        assertThatThrownBy(() -> TextFile.read(file, 4)).hasMessage(file + ": is larger than 4 bytes");
    }

    @Test
    void a_directory_is_refused_by_its_name() {
        refused(directory).hasMessage(directory + ": is a directory; specify a file");
    }

    @Test
    void of_what_is_piped_in_one_line_is_taken_after_the_other() throws IOException {
        InputStream in = new ByteArrayInputStream("\uFEFFgröße \r\n\nlast".getBytes(UTF_8));
        assertThat(TextFile.line(in)).hasValue("größe ");
        assertThat(TextFile.line(in)).hasValue("");
        assertThat(TextFile.line(in)).hasValue("last");
        assertThat(TextFile.line(in)).isEmpty();
        assertThatThrownBy(() -> TextFile.line(new ByteArrayInputStream(new byte[MOST])))
                .hasMessageContaining("longer than 64 KiB");
    }

    private static AbstractThrowableAssert<?, ?> refused(Path file) {
        return assertThatThrownBy(() -> TextFile.read(file, MOST)).isInstanceOf(TextFile.UnfitException.class);
    }

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(charset));
    }
}
