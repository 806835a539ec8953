package org.carrel.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.json.Json;
import org.junit.jupiter.api.Test;

/// Checks that the recordings are complete, and that the current code can read every record in them.
class RecordingsTest {
    private static final String STATE = "state.tar.gz";
    private static final Pattern STORE_FILE = Pattern.compile("n/store/([\\w-]+)\\.jsonl");
    private static final Pattern COMMIT = Pattern.compile("commit `([0-9a-f]{7,40})`");
    /// Only the state of the first release was recorded.
    private static final RecordedRelease FIRST = new RecordedRelease("cd1a2a9");

    @Test
    void every_release_that_the_guide_supports_has_a_recording() throws IOException {
        String guide = Files.readString(Path.of("docs/guide/upgrading.md"));
        List<RecordedRelease> supported = COMMIT.matcher(guide)
                .results()
                .map(commit -> new RecordedRelease(commit.group(1)))
                .distinct()
                .toList();
        assertThat(RecordedRelease.with(STATE))
                .as("the commits that upgrading.md names")
                .hasSameElementsAs(supported);
        for (RecordedRelease release : supported)
            if (!release.equals(FIRST))
                assertThat(List.of(
                                "backup.age",
                                "commands.txt",
                                "compatibility-apis.txt",
                                "exit-codes.txt",
                                "metrics.txt",
                                "node-messages.txt",
                                "rest.txt",
                                "settings.txt",
                                "tables.txt"))
                        .allSatisfy(file -> assertThat(release.file(file)).isNotEmptyFile());
    }

    /// A running node would not notice a renamed type or field, because it ignores unknown files and fields.
    @Test
    void every_stored_record_is_read_and_written_without_losing_a_value() throws Exception {
        Map<String, Class<?>> types = RecordTypes.declared();
        List<StoredRecord> records = new ArrayList<>();
        for (RecordedRelease release : RecordedRelease.with(STATE)) records.addAll(recordsOf(release));
        assertThat(records).isNotEmpty();
        for (StoredRecord stored : records) {
            assertThat(types).containsKey(stored.type());
            Object read = Json.readResponse(stored.value(), types.get(stored.type()));
            assertThat(values("", Json.readTree(Json.bytes(read))))
                    .as("a record of the type %s", stored.type())
                    .containsAll(values("", stored.value()).toList());
        }
    }

    private record StoredRecord(String type, JsonNode value) {}

    private static List<StoredRecord> recordsOf(RecordedRelease release) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        try (var tar = new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(release.file(STATE))))) {
            for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                Matcher file = STORE_FILE.matcher(entry.getName());
                if (!file.matches()) continue;
                for (String line : new String(tar.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .toList())
                    records.add(new StoredRecord(
                            file.group(1),
                            Json.readTree(line.getBytes(StandardCharsets.UTF_8)).get("value")));
            }
        }
        return records;
    }

    /// Lists each value with its path. Positions in arrays are left out, because sets have no fixed order.
    private static Stream<String> values(String path, JsonNode json) {
        if (json.isArray()) return json.valueStream().flatMap(item -> values(path + "[]", item));
        if (json.isObject())
            return json.propertyStream().flatMap(field -> values(path + "." + field.getKey(), field.getValue()));
        return json.isNull() ? Stream.empty() : Stream.of(path + " = " + json);
    }
}
