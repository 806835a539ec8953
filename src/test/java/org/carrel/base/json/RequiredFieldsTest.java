package org.carrel.base.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequiredFieldsTest {
    @RequiredFields
    record Message(int count, String name, @Nullable String note, byte @Nullable [] bytes) {}

    @RequiredFields
    interface Messages {
        record Envelope(Message message) {}
    }

    record Unchecked(String name) {}

    @Test
    void rejectsAMissingOrNullField() {
        assertThatIOException().isThrownBy(() -> read("{}", Message.class)).withMessageContaining("name");
        assertThatIOException().isThrownBy(() -> read("{'name':null}", Message.class));
    }

    @Test
    void acceptsMissingNullableAndPrimitiveFields() throws IOException {
        assertThat(read("{'name':'a'}", Message.class)).isEqualTo(new Message(0, "a", null, null));
    }

    @Test
    void checksTheRecordsOfAnAnnotatedTypeAndNestedValues() {
        assertThatIOException().isThrownBy(() -> read("{}", Messages.Envelope.class));
        assertThatIOException().isThrownBy(() -> read("{'message':{}}", Messages.Envelope.class));
    }

    @Test
    void leavesOtherRecordsUnchecked() throws IOException {
        assertThat(read("{}", Unchecked.class).name()).isNull();
    }

    private static <T> T read(String json, Class<T> type) throws IOException {
        return Json.readResponse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
    }
}
