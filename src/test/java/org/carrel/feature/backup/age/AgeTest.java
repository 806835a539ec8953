package org.carrel.feature.backup.age;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The files named "of age" were written by age 1.1.1, and so was the key.
class AgeTest {
    private static final String PUBLIC = "age1s5xapqc6hgdvpvtat295mlsekuycmqjm8gd0wpsmld6lpdxx0apq87tfsn";
    private static final String KEY_FILE = """
            # created: 2026-12-23T01:14:27Z
            # public key: age1s5xapqc6hgdvpvtat295mlsekuycmqjm8gd0wpsmld6lpdxx0apq87tfsn
            AGE-SECRET-KEY-1D9YU4Y265JLLZP3SMNTVXNQ72M523UWDJ3YAVJ64CN37M3EHSCAQSQSJVK
            """;
    private static final String FOR_KEY_OF_AGE =
            "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSArQmh6WWdhVTJtUzVkeDE3VXlTNW85ay9PWGdVNWU1N3hQZVN2TW1xYUZz"
                    + "ClAxM2docE5vWTgvMkYvL2hpRXNFVXRBNXdzL3hmcUhzZndxVng5dXlqbzAKLS0tIHErbDd0V1MxMTZnaXVtZEJDRi81eGR4bmw0"
                    + "eVo2WkFBcU9HMEdibytiSTQKYV4gOLMSMmUikGuaoLr/ct9+E/cA8gh6zAPbINRxqYMaauht6IJj8BJ4cLTTSbKM";
    private static final String WITH_WORDS_OF_AGE =
            "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IHNjcnlwdCBFVEROaFRjZHlHR0owdjBkb3JvS3V3IDE4CmFiWHY3TUVsY1d0eHF5TTlG"
                    + "OTlaaTRUeGxRMUF0NHFLYlNnaEQrdEZXWVUKLS0tIGd4NFphVGhRWWROM2U4eW15YXpTNkp4SkZ2MUhhc1NlV2p0cDhtYWdQUHcK"
                    + "dFJnhUQZdO+PHnmTrg+muVA9DkztQxneqUpErkLjDT2/dWk8qDSiWXlPTw==";

    @Test
    void what_age_encrypted_is_opened() throws IOException {
        Unlock key = new Unlock.SecretKey(AgeKey.parse(KEY_FILE));
        Unlock words = new Unlock.Passphrase("three quiet desks".toCharArray());
        assertThat(opened(Base64.getDecoder().decode(FOR_KEY_OF_AGE), key))
                .asString()
                .isEqualTo("from age itself\n");
        assertThat(opened(Base64.getDecoder().decode(WITH_WORDS_OF_AGE), words))
                .asString()
                .isEqualTo("with words\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, Chunks.PLAIN + 1})
    void an_armored_file_is_opened_unless_it_was_cut(int length) throws IOException {
        Unlock key = new Unlock.SecretKey(AgeKey.parse(KEY_FILE));
        String lines = Base64.getMimeEncoder(64, new byte[] {'\r', '\n'}).encodeToString(sealed(new byte[length]));
        byte[] file = ("-----BEGIN AGE ENCRYPTED FILE-----\n" + lines + "\n-----END AGE ENCRYPTED FILE-----\n")
                .getBytes(StandardCharsets.US_ASCII);
        assertThat(AgeInput.kind(new ByteArrayInputStream(file))).isEqualTo(AgeInput.Kind.SECRET_KEY);
        assertThat(opened(file, key)).isEqualTo(new byte[length]);
        assertThatThrownBy(() -> opened(Arrays.copyOf(file, file.length - 45), key))
                .isInstanceOf(IOException.class);
    }

    @Test
    void a_key_reads_as_age_writes_it() {
        AgeKey key = AgeKey.parse(KEY_FILE);
        assertThat(key.publicText()).isEqualTo(PUBLIC);
        assertThat(KEY_FILE).contains(key.secretText());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, Chunks.PLAIN - 1, Chunks.PLAIN, Chunks.PLAIN + 1, 3 * Chunks.PLAIN})
    void what_comes_out_is_what_went_in(int length) throws IOException {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        assertThat(opened(sealed(content), new Unlock.SecretKey(AgeKey.parse(KEY_FILE))))
                .isEqualTo(content);
    }

    @Test
    void a_file_that_was_changed_or_cut_is_refused() throws IOException {
        Unlock key = new Unlock.SecretKey(AgeKey.parse(KEY_FILE));
        byte[] whole = sealed(new byte[2 * Chunks.PLAIN + 5]);
        for (int at = 0; at < whole.length; at += 997) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            assertThatThrownBy(() -> opened(changed, key)).as("byte %d", at).isInstanceOf(IOException.class);
        }
        // behind a whole chunk too, where what is left looks like a file
        int firstChunk = whole.length - 5 - Ciphers.TAG - Chunks.SEALED;
        for (int length : new int[] {0, 40, 200, firstChunk, firstChunk + Chunks.SEALED, whole.length - 1})
            assertThatThrownBy(() -> opened(Arrays.copyOf(whole, length), key))
                    .as("the first %d bytes", length)
                    .isInstanceOf(IOException.class);
    }

    @Test
    void another_secret_opens_nothing() throws IOException {
        byte[] file = sealed(new byte[9]);
        assertThatThrownBy(() -> opened(file, new Unlock.SecretKey(AgeKey.make())))
                .hasMessage("the file was not encrypted for this key");
        byte[] withWords = sealed(new byte[9], Lock.ofPassphrase("one".toCharArray()));
        assertThat(AgeInput.kind(new ByteArrayInputStream(withWords))).isEqualTo(AgeInput.Kind.PASSPHRASE);
        assertThatThrownBy(() -> opened(withWords, new Unlock.Passphrase("two".toCharArray())))
                .hasMessage("the passphrase is incorrect");
        assertThat(opened(withWords, new Unlock.Passphrase("one".toCharArray())))
                .hasSize(9);
    }

    @Test
    void a_slip_in_a_key_is_noticed() {
        assertThatThrownBy(() -> Lock.of(PUBLIC.replace("87tfsn", "87tfsm")))
                .hasMessageContaining("incorrect checksum");
        assertThatThrownBy(() -> Lock.of("ssh-ed25519 AAAA")).hasMessageContaining("a public key such as age1…");
        assertThatThrownBy(() -> AgeKey.parse("# nothing\n")).hasMessageContaining("the file contains no key");
    }

    private static byte[] sealed(byte[] content) throws IOException {
        return sealed(content, Lock.of(PUBLIC));
    }

    private static byte[] sealed(byte[] content, Lock lock) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (AgeOutput output = new AgeOutput(file, lock)) {
            output.write(content);
        }
        return file.toByteArray();
    }

    private static byte[] opened(byte[] file, Unlock unlock) throws IOException {
        try (AgeInput input = new AgeInput(new ByteArrayInputStream(file), unlock)) {
            return input.readAllBytes();
        }
    }
}
