package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RStudioCookieKeysTest {
    @TempDir
    Path directory;

    private final RStudioCookieKeys keys = new RStudioCookieKeys();

    private Path written(String name, String rights, String text) throws Exception {
        Path file = Files.writeString(directory.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(rights));
    }

    @Test
    void the_whole_file_is_the_key() throws Exception {
        String text = "1b2c3d4e-0000-4000-8000-abcdefabcdef\n";
        assertThat(keys.key(written("a", "rw-------", text).toString())).isEqualTo(text.getBytes());
        assertThat(keys.problem(written("b", "rw-r-----", text).toString())).isEmpty();
    }

    /// RStudio Server treats the key as a C string.
    @Test
    void ignores_bytes_after_a_nul() throws Exception {
        assertThat(keys.key(written("a", "rw-------", "x".repeat(33) + "\0more").toString()))
                .hasSize(33);
        assertThat(keys.problem(written("b", "rw-------", "\0" + "x".repeat(40)).toString()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("starts with a NUL"));
    }

    @Test
    void the_file_in_etc_overrides_only_the_default_key_file() throws Exception {
        Path first = written("first", "rw-------", "1".repeat(36));
        assertThat(new RStudioCookieKeys(first).key(RStudioCookieKeys.FALLBACK_KEY_FILE))
                .isEqualTo("1".repeat(36).getBytes());
        Path named = written("named", "rw-------", "2".repeat(36));
        assertThat(new RStudioCookieKeys(first).key(named.toString()))
                .isEqualTo("2".repeat(36).getBytes());
        Files.writeString(
                first.resolveSibling("rserver.conf"),
                "secure-cookie-key-file=" + RStudioCookieKeys.FALLBACK_KEY_FILE + "\n");
        RStudioCookieKeys configured = new RStudioCookieKeys(first);
        // The default key file may exist on this machine.
        assertThat(configured.problem(RStudioCookieKeys.FALLBACK_KEY_FILE).isPresent()
                        || configured.key(RStudioCookieKeys.FALLBACK_KEY_FILE)[0] != '1')
                .as("the one that rserver itself is told to take")
                .isTrue();
    }

    @Test
    void a_loaded_key_is_kept_when_its_file_becomes_unavailable() throws Exception {
        Path file = written("a", "rw-------", "x".repeat(36));
        keys.preload(file.toString());
        Files.delete(file);
        assertThat(keys.key(file.toString())).hasSize(36);
    }

    @Test
    void rejects_a_key_file_that_other_users_can_read_or_write() throws Exception {
        for (String rights : new String[] {"rw----r--", "rw--w----", "rw-----w-", "rw---x---"})
            assertThat(keys.problem(written(rights, rights, "x".repeat(36)).toString()))
                    .as(rights)
                    .hasValueSatisfying(
                            reason -> assertThat(reason).contains("accessible to other users", "chmod 600"));
    }

    @Test
    void rejects_an_invalid_key_file_and_explains_how_to_fix_it() throws Exception {
        assertThat(keys.problem(directory.resolve("none").toString()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("does not exist", "copy the file to all"));
        assertThat(keys.problem(written("short", "rw-------", "x".repeat(31)).toString()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("32 to 4096 bytes"));
        assertThat(keys.problem(written("long", "rw-------", "x".repeat(4097)).toString()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("not 4097"));
        assertThat(keys.problem(directory.toString()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("not a regular file"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), written("real", "rw-------", "x".repeat(36)));
        assertThatThrownBy(() -> keys.key(link.toString())).hasMessageContaining("not a regular file");
    }
}
