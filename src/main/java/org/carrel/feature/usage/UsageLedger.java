package org.carrel.feature.usage;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.auth.UserDirectory;
import org.carrel.base.Troubles;
import org.carrel.base.Troubles.Trouble;
import org.carrel.base.file.TextFile;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.server.Launchers;
import org.carrel.server.metrics.Metrics;
import org.carrel.session.UsedTime;
import org.carrel.session.agent.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who used what: this node's ledger, and those of the others when there are some, or one database for all.
public final class UsageLedger implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(UsageLedger.class);

private final NodeName node;
    private final UserDirectory userDirectory;
    private final InstantSource time;
    private final LocalBooks books;
    private final SessionLedger own;
    private final Optional<CentralLedger> central;

    /// @param began before the agent was opened
    /// @throws IOException when the password of its database can't be read
    public UsageLedger(
            Settings settings,
            Agent agent,
            UserDirectory userDirectory,
            Metrics metrics,
            Instant began,
            InstantSource time)
            throws IOException {
        this.node = settings.node().name();
        this.userDirectory = userDirectory;
        this.time = time;
        LedgerSettings wanted = settings.ledger();
        Optional<Books> server = wanted.database().isPresent()
                ? Optional.of(server(wanted.database().get()))
                : Optional.empty();
        Books file = Books.file(Launchers.ledgerDirectory(settings));
        books = new LocalBooks(file, wanted.keep(), server.isPresent(), time);
        central = server.map(it -> CentralLedger.open(file, it, wanted.keep(), time));
        own = SessionLedger.open(
                books,
                agent,
                agent::observed,
                new SessionPeriods(wanted.prices(), userDirectory::groupsOf),
                began,
                time);
        metrics.gauge(
                "carrel.ledger.waiting", "Number of usage ledger rows waiting to be written", Map.of(), this::waiting);
        metrics.counter(
                "carrel.ledger.lost",
                "Number of usage ledger rows that were dropped because the memory buffer was full",
                Map.of(),
                books::lost);
        metrics.gauge(
                "carrel.ledger.faults",
                "1 if writing to the usage ledger or its database is failing, otherwise 0",
                Map.of(),
                () -> troubles().present().isEmpty() ? 0 : 1);
    }

    /// Moves aside a ledger that was copied from another node along with the disk.
public static void moveCopyAside(Settings settings, NodeIdentity identity) throws IOException {
if (identity.copiedFrom().isEmpty()) return;
NodeId other = identity.copiedFrom().get();
Path ledger = Launchers.ledgerDirectory(settings);
        Path aside = ledger.resolve("ledger.of-" + other);
        if (Books.layAside(ledger, aside))
            log.warn(
                    "this disk appears to be a copy of another node's disk. Carrel moved the copied usage"
                            + " ledger to a separate directory to avoid counting the same usage twice. If the disk"
                            + " was moved here rather than copied, stop Carrel and move the ledger files back to"
                            + " their original directory. current_directory={} original_directory={}",
                    aside,
                    ledger);
        }

private static Books server(LedgerSettings.Database database) throws IOException {
        return Books.server(
                database.url(),
                database.user().orElse(""),
                database.passwordFile().isPresent()
                        ? password(database.passwordFile().get())
                        : "");
    }

    private static final int PASSWORD_MOST = 4096;

    private static String password(Path file) throws IOException {
        try {
            return TextFile.read(file, PASSWORD_MOST).strip();
        } catch (IOException unreadable) {
            throw new IOException(
                    "could not read the password for the ledger database (" + unreadable
                            + "); ledger.password-file must be readable by the user that Carrel runs as",
                    unreadable);
        }
    }

    private long waiting() {
        return books.waiting() + central.map(CentralLedger::behind).orElse(0L);
    }

    /// What this machine has written by now, as a file of its own.
    public void copy(Path to) throws IOException {
        books.copy(to);
    }

    /// What this machine says of itself.
    public SessionLedger own() {
        return own;
    }

    /// @param all the ledgers of all machines
    public UsageReports reports(AllLedgers all) {
        return central.<UsageReports>map(it -> it).orElse(all);
    }

    /// For quotas.
    public UsedTime usedTime(AllLedgers all) {
        return new UsedThisWeek(all, central, time, ZoneId.systemDefault());
    }

    /// For who manages a pool.
    public MachineRuns machineRuns(AllLedgers all) {
        return new MachineLedger(node, books, all, userDirectory::groupsOf);
    }

    public Troubles troubles() {
        return () -> Stream.concat(books.trouble().stream(), central.flatMap(CentralLedger::trouble).stream())
                .map(what -> new Trouble(
                        "ledger",
                        what,
                        "fix the reported error. Sessions keep running in the meantime, and their"
                                + " usage will be recorded when Carrel can write to the ledger again"))
                .toList();
    }

    @Override
    public void close() {
        own.close();
        central.ifPresent(CentralLedger::close);
        books.close();
    }
}
