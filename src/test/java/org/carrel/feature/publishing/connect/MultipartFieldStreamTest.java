package org.carrel.feature.publishing.connect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MultipartFieldStreamTest {
    private static final String METADATA = part("name=\"metadata\"; filename=\"archive\"", "{}");
    private static final String END = "--edge--\r\n";

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 65_536})
    void reads_the_whole_part_regardless_of_its_position_and_the_chunk_size(int piece) throws IOException {
        String content = "\r\n--edg\r\r\n-\u00ff".repeat(20_000) + "\r";
        String archive = part("name=\"archive\"; filename=\"bundle.tar.gz\"", content);
        assertThat(read(archive + METADATA + END, piece)).isEqualTo(content);
        assertThat(read("preamble\r\n" + METADATA + archive + END, piece)).isEqualTo(content);
    }

    @Test
    void rejects_a_form_that_lacks_the_part_or_is_truncated() {
        assertThatThrownBy(() -> read(METADATA + END, 9)).hasMessageContaining("no part named archive");
        assertThatThrownBy(() -> read(part("name=archive", "half of it"), 9)).hasMessageContaining("is truncated");
        assertThatThrownBy(() -> read("--edge\r\n" + "x".repeat(5000), 9))
                .hasMessageContaining("headers of a part in the multipart form are too long");
    }

    @Test
    void the_boundary_may_be_quoted() {
        assertThat(MultipartFieldStream.boundary("multipart/form-data; boundary=a-1"))
                .contains("a-1");
        assertThat(MultipartFieldStream.boundary("Multipart/Form-Data;boundary=\"a 1\"; charset=utf-8"))
                .contains("a 1");
        assertThat(MultipartFieldStream.boundary("application/gzip")).isEmpty();
    }

    private static String part(String named, String content) {
        return "--edge\r\nContent-Disposition: form-data; " + named + "\r\nContent-Type: a/b\r\n\r\n" + content
                + "\r\n";
    }

    private static String read(String form, int piece) throws IOException {
        InputStream cut = new ByteArrayInputStream(form.getBytes(ISO_8859_1)) {
            @Override
            public synchronized int read(byte[] into, int at, int length) {
                return super.read(into, at, Math.min(length, piece));
            }
        };
        return new String(new MultipartFieldStream(cut, "edge", "archive").readAllBytes(), ISO_8859_1);
    }
}
