package org.carrel.feature.backup.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRetentionTest {
    /// Each letter is the initial of a `Completeness`, oldest first. A dot is a deleted backup.
    @ParameterizedTest
    @CsvSource({
        "CCCCC, ...CC",
        "CCPPP, .C.PP",
        "CFFFF, C..FF",
        "CFFPPP, C.F.PP",
        "FCPPP, .C.PP",
        "PPPP, ..PP",
        "UUUPPP, UUU.PP",
        "UUUPC, ...PC",
        "CUPP, CUPP"
    })
    void the_two_newest_backups_and_the_last_good_ones_are_kept(String before, String after) {
        Map<Instant, Completeness> backups = new TreeMap<>();
        for (int i = 0; i < before.length(); i++)
            for (Completeness completeness : Completeness.values())
                if (completeness.name().charAt(0) == before.charAt(i))
                    backups.put(Instant.ofEpochSecond(i), completeness);
        var expired = BackupRetention.expired(backups, 2);
        assertThat(backups.entrySet().stream()
                        .map(it -> expired.contains(it.getKey())
                                ? "."
                                : it.getValue().name().substring(0, 1))
                        .collect(Collectors.joining()))
                .isEqualTo(after);
    }
}
