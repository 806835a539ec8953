package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeId;
import org.carrel.feature.usage.UsageLedger;
import org.carrel.main.Features;
import org.carrel.server.host.StateDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests starting a node from a copy of a disk or SD card that has already run in another machine.
class ClonedDiskTest {
    private static final NodeId OTHER = new NodeId("0123456789abcdef");

    @TempDir
    private Path temp;

    private static void writeForeignNodeId(Settings settings) throws Exception {
        Path node = Files.createDirectories(StateDirectory.NODE.in(settings));
        Files.writeString(node.resolve("id"), """
                node %s
                machine-id ffffffffffffffff
                hardware eeeeeeeeeeeeeeee
                """.formatted(OTHER));
        Files.setPosixFilePermissions(node.resolve("id"), PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void moves_the_original_nodes_journal_away_and_keeps_the_new_one() throws Exception {
        Settings settings = settings();
        writeForeignNodeId(settings);
        Path journal = StateDirectory.AGENT.in(settings).resolve("journal");
        Files.createDirectories(journal.resolve("adaadaadaadaadaa"));
        NodeIdentity copy = ClusterServices.identity(settings);
        assertThat(copy.copiedFrom()).contains(OTHER);
        assertThat(journal).doesNotExist();
        assertThat(journal.resolveSibling("journal.of-" + OTHER).resolve("adaadaadaadaadaa"))
                .exists();
        Files.createDirectories(journal.resolve("benbenbenbenbenb"));
        assertThat(ClusterServices.identity(settings)).isEqualTo(new NodeIdentity(copy.id(), Optional.empty()));
        assertThat(journal.resolve("benbenbenbenbenb")).exists();
    }

    /// Otherwise, both machines would report the same usage. SQLite's auxiliary files must move with the database
    /// file.
    @Test
    void moves_the_original_nodes_ledger_away_and_keeps_the_new_one() throws Exception {
        Settings settings = settings();
        writeForeignNodeId(settings);
        Path ledger = Files.createDirectories(StateDirectory.LEDGER.in(settings));
        for (String file : List.of("ledger.db", "ledger.db-wal")) Files.writeString(ledger.resolve(file), file);
        UsageLedger.moveCopyAside(settings, ClusterServices.identity(settings));
        Path aside = ledger.resolve("ledger.of-" + OTHER);
        assertThat(ledger).isDirectoryNotContaining("glob:**.db*");
        for (String file : List.of("ledger.db", "ledger.db-wal"))
            assertThat(aside.resolve(file)).hasContent(file);
        Files.writeString(ledger.resolve("ledger.db"), "its own");
        UsageLedger.moveCopyAside(settings, ClusterServices.identity(settings));
        assertThat(ledger.resolve("ledger.db")).hasContent("its own");
    }

    private Settings settings() throws Exception {
        Path file = Files.writeString(temp.resolve("carrel.yaml"), "state-directory: state\nrun-directory: /tmp/r\n");
        return switch (Features.ALL.configuration(Optional.of(file)).load()) {
            case Loaded.Usable(var settings, var report) -> settings;
            case Loaded.Unusable(var report) -> throw new AssertionError(report.pretty());
        };
    }
}
