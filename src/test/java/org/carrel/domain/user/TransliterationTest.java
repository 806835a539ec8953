package org.carrel.domain.user;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TransliterationTest {
    private static final Subject SUBJECT = new Subject(new ProviderId("uni"), "f81d4fae-7dec-11d0-a765-00A0C91E6BF6");

    @Test
    void uses_the_conventional_ascii_spelling_of_names() {
        Map.of(
                        "ada", "ada",
                        "Ada@Lab.Example", "ada@lab.example",
                        "Jörg Müßig", "joerg-muessig",
                        "Łukasz Żółć", "lukasz-zolc",
                        "Müller, Zoë", "mueller-zoe",
                        "LAB\\ada", "lab-ada",
                        "1234567", "_1234567")
                .forEach((theirs, ours) -> assertThat(Transliteration.userId(theirs, SUBJECT)
                                .orElseThrow()
                                .value())
                        .isEqualTo(ours));
    }

    @Test
    void a_name_without_any_latin_letter_is_replaced_by_the_end_of_the_id() {
        assertThat(Transliteration.userId("久美子", SUBJECT)).contains(new UserId("user-00a0c91e6bf6"));
    }

    @Test
    void rejects_internal_names() {
        assertThat(Transliteration.userId("_service.hello", SUBJECT)).isEmpty();
    }

    @Test
    void truncates_long_names() {
        assertThat(Transliteration.userId("1" + "a".repeat(200), SUBJECT)).isPresent();
    }
}
