package org.carrel.base.zone;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SystemZoneRulesTest {
    private static final Instant CHANGE = Instant.parse("2020-01-01T00:00:00Z");

    @TempDir
    Path directory;

    @Test
    void only_a_newer_version_replaces_the_rules_of_java() throws IOException {
        assertThat(Tzdata.isNewerThanJava(directory)).isFalse();
        for (String version : List.of("2024b", "unknown", "2099a")) {
            Files.writeString(directory.resolve("tzdata.zi"), "# version " + version + "\n");
            assertThat(Tzdata.isNewerThanJava(directory)).isEqualTo(version.equals("2099a"));
        }
    }

    @Test
    void a_new_process_uses_the_newer_rules() throws Exception {
        write("Europe/Paris", "MST7");
        Files.writeString(directory.resolve("tzdata.zi"), "# version 2099a\n");
        String java = System.getProperty("java.home") + "/bin/java";
        var command =
                new ProcessBuilder(java, "-cp", "target/classes:target/test-classes", PrintOffset.class.getName());
        command.environment().put("TZDIR", directory.toString());
        assertThat(command.start().getInputStream()).hasContent("-07:00");
    }

    static final class PrintOffset {
        static void main() {
            Tzdata.useIfNewer();
            System.out.print(ZoneId.of("Europe/Paris").getRules().getOffset(Instant.now()));
        }
    }

    @Test
    void the_names_are_those_of_java() {
        assertThat(new SystemZoneRules(directory).provideZoneIds()).isEqualTo(ZoneId.getAvailableZoneIds());
    }

    @ParameterizedTest
    @ValueSource(strings = {"America/Vancouver", "Canada/Pacific"})
    void a_changed_offset_applies_to_a_zone_and_its_old_name(String zone) throws IOException {
        write("America/Vancouver", "MST7");
        Files.writeString(directory.resolve("tzdata.zi"), "L America/Vancouver Canada/Pacific\n");
        assertThat(rules(zone).getOffset(CHANGE.minusSeconds(1))).isEqualTo(ZoneOffset.ofHours(-8));
        assertThat(rules(zone).getOffset(CHANGE)).isEqualTo(ZoneOffset.ofHours(-7));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            Europe/Paris CET-1CEST,M3.5.0,M10.5.0/3
            Europe/Dublin IST-1GMT0,M10.5.0,M3.5.0/1
            America/Nuuk <-02>2<-01>,M3.5.0/-1,M10.5.0/0
            Asia/Jerusalem IST-2IDT,M3.4.4/26,M10.5.0
            Australia/Lord_Howe <+1030>-10:30<+11>-11,M10.1.0,M4.1.0
            """)
    void yearly_rules_give_the_same_changes_as_java(String zone, String footer) throws IOException {
        assertThat(recentChanges(TzifFile.read(write(zone, footer)).toRules(ZoneOffset.UTC)))
                .isEqualTo(recentChanges(ZoneId.of(zone).getRules()));
    }

    @Test
    void a_truncated_file_is_rejected() throws IOException {
        Path file = write("Europe/Paris", "CET-1CEST,M3.5.0,M10.5.0/3");
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatIOException().isThrownBy(() -> TzifFile.read(file));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Europe/Paris", "SystemV/EST5EDT"})
    void a_damaged_or_missing_zone_keeps_the_rules_of_java(String zone) throws IOException {
        write("Europe/Paris", "damaged");
        assertThat(recentChanges(rules(zone)))
                .isEqualTo(recentChanges(ZoneId.of(zone).getRules()));
    }

    private ZoneRules rules(String zone) {
        return new SystemZoneRules(directory).provideRules(zone, false);
    }

    private static List<ZoneOffsetTransition> recentChanges(ZoneRules rules) {
        ZoneOffsetTransition first = rules.nextTransition(Instant.parse("2024-01-01T00:00:00Z"));
        return Stream.iterate(first, it -> rules.nextTransition(it.getInstant()))
                .limit(4)
                .toList();
    }

    /// Writes a zone that goes from UTC-8 to UTC-7 at `CHANGE`, and then follows the footer.
    private Path write(String zone, String footer) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(256);
        byte[] header = Arrays.copyOf("TZif2".getBytes(US_ASCII), 32);
        bytes.put(header).putInt(0).putInt(1).putInt(1).put(new byte[7]);
        bytes.put(header).putInt(1).putInt(2).putInt(1);
        bytes.putLong(CHANGE.getEpochSecond()).put((byte) 1);
        bytes.putInt(-8 * 3600).put(new byte[2]).putInt(-7 * 3600).put(new byte[3]);
        bytes.put(("\n" + footer + "\n").getBytes(US_ASCII));
        Path file = directory.resolve(zone);
        Files.createDirectories(file.getParent());
        return Files.write(file, Arrays.copyOf(bytes.array(), bytes.position()));
    }
}
