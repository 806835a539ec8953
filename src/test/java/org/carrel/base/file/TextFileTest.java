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
    private static final int MAX_BYTES = 1 << 20;

    @TempDir
    Path directory;

    @Test
    void ignores_a_byte_order_mark() throws IOException {
        assertThat(TextFile.read(file("\uFEFFgrößer\n", UTF_8), MAX_BYTES)).isEqualTo("größer\n");
    }

    @Test
    void normalizes_line_endings() throws IOException {
        assertThat(TextFile.read(file("a\r\nb\rc\n\r\n", UTF_8), MAX_BYTES)).isEqualTo("a\nb\nc\n\n");
    }

    @Test
    void another_encoding_is_refused_with_file_line_and_remedy() throws IOException {
        assertRejected(file("# list\r\nname=Büro\r\n", Charset.forName("windows-1252")))
                .hasMessage(directory + "/file:2: is not valid UTF-8; save the file as UTF-8");
    }

    @Test
    void rejects_utf_16_by_name_with_or_without_a_byte_order_mark() throws IOException {
        assertRejected(file("name", UTF_16)).hasMessageContaining("UTF-16");
        assertRejected(file("\uFEFFname", UTF_16LE)).hasMessageContaining("UTF-16");
        assertRejected(file("name", UTF_16LE)).hasMessageContaining("UTF-16");
    }

    @Test
    void accepts_the_unicode_replacement_character() throws IOException {
        assertThat(TextFile.read(file("\uFFFD", UTF_8), MAX_BYTES)).isEqualTo("\uFFFD");
    }

    @Test
    void an_ascii_file_may_have_comments_in_another_encoding() throws IOException {
        Path file = file("# Büro\nn2\n", Charset.forName("windows-1252"));
        assertThat(TextFile.readLeniently(file, MAX_BYTES)).endsWith("\nn2\n");
    }

    @Test
    void rejects_an_oversized_file_and_states_the_limit() throws IOException {
        Path file = file("12345", UTF_8);
        assertThat(TextFile.read(file, 5)).isEqualTo("12345");
        assertThatThrownBy(() -> TextFile.read(file, 4)).hasMessage(file + ": is larger than 4 bytes");
    }

    @Test
    void rejects_a_directory_and_states_its_path() {
        assertRejected(directory).hasMessage(directory + ": is a directory; specify a file");
    }

    @Test
    void reads_piped_input_line_by_line() throws IOException {
        InputStream in = new ByteArrayInputStream("\uFEFFgröße \r\n\nlast".getBytes(UTF_8));
        assertThat(TextFile.line(in)).hasValue("größe ");
        assertThat(TextFile.line(in)).hasValue("");
        assertThat(TextFile.line(in)).hasValue("last");
        assertThat(TextFile.line(in)).isEmpty();
        assertThatThrownBy(() -> TextFile.line(new ByteArrayInputStream(new byte[MAX_BYTES])))
                .hasMessageContaining("longer than 64 KiB");
    }

    private static AbstractThrowableAssert<?, ?> assertRejected(Path file) {
        return assertThatThrownBy(() -> TextFile.read(file, MAX_BYTES))
                .isInstanceOf(TextFile.InvalidTextException.class);
    }

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("file"), text.getBytes(charset));
    }
}
