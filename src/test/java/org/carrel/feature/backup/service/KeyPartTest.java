package org.carrel.feature.backup.service;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyPartTest {
    @Test
    void only_another_certificate_counts_as_another_key(@TempDir Path directory) throws IOException {
        KeyPart key = new KeyPart(Map.of("ca.crt", "AAAA\nBBBB\n".getBytes(US_ASCII)));
        assertThat(key.differsFrom(directory)).isFalse();
        Files.writeString(directory.resolve("ca.crt"), "AAAABBBB\r\n");
        assertThat(key.differsFrom(directory)).isFalse();
        Files.writeString(directory.resolve("ca.crt"), "AAAACCCC\n");
        assertThat(key.differsFrom(directory)).isTrue();
        assertThat(new KeyPart(Map.of()).differsFrom(directory)).isFalse();
    }
}
