package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeId;
import org.carrel.feature.usage.UsageLedger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A card that has already run in another machine.
class CopiedCardTest {
    private static final NodeId OTHER = new NodeId("0123456789abcdef");

    @TempDir
    private Path temp;

    private static void bring(Settings settings) throws Exception {
        Path node = Files.createDirectories(Launchers.nodeDirectory(settings));
        Files.writeString(node.resolve("id"), """
                node %s
                machine-id ffffffffffffffff
                hardware eeeeeeeeeeeeeeee
                """.formatted(OTHER));
        Files.setPosixFilePermissions(node.resolve("id"), PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void its_journal_is_laid_aside_and_its_own_stays() throws Exception {
        Settings settings = settings();
        bring(settings);
        Path journal = Launchers.agentDirectory(settings).resolve("journal");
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

    /// Else both machines would report the same time. What SQLite has beside the file belongs to it.
    @Test
    void its_ledger_is_laid_aside_and_its_own_stays() throws Exception {
        Settings settings = settings();
        bring(settings);
        Path ledger = Files.createDirectories(Launchers.ledgerDirectory(settings));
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
        return switch (Configuration.here(Optional.of(file), Map.of(), new KindRegistry(false).traits())
                .load()) {
            case Loaded.Usable(var settings, var report) -> settings;
            case Loaded.Unusable(var report) -> throw new AssertionError(report.pretty());
        };
    }
}
