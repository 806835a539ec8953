package org.carrel.feature.usage;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.auth.UserDirectory;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.file.TextFile;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.metrics.Metrics;
import org.carrel.session.UsedTime;
import org.carrel.session.agent.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets up usage accounting. Usage is recorded in this node's ledger, and reports come from either the ledgers of all
/// nodes or a central database.
public final class UsageLedger implements AlertSource, AutoCloseable {
    private static final AlertType LOCAL_FAILED = AlertType.error(
            "ledger.local-failed",
            "{cause}",
            "fix the reported error. Sessions keep running in the meantime, and their usage"
                    + " will be recorded when Carrel can write to the ledger again");
    private static final AlertType DATABASE_FAILED = AlertType.warning(
                    "ledger.database-failed",
                    "{cause}",
                    "fix the reported error. Sessions keep running in the meantime, and their usage"
                            + " will be recorded when Carrel can write to the ledger again")
            .clusterWide();

    private static final Logger log = LoggerFactory.getLogger(UsageLedger.class);

    private final NodeName node;
    private final UserDirectory userDirectory;
    private final InstantSource time;
    private final LocalLedger localLedger;
    private final SessionLedger sessionLedger;
    private final Optional<CentralLedger> central;

    /// @param startedAt a time before the agent was opened
    /// @throws IOException if the database password cannot be read
    public UsageLedger(
            Settings settings,
            Agent agent,
            UserDirectory userDirectory,
            Metrics metrics,
            Instant startedAt,
            InstantSource time)
            throws IOException {
        this.node = settings.node().name();
        this.userDirectory = userDirectory;
        this.time = time;
        LedgerSettings wanted = settings.of(LedgerSettings.SECTION);
        Optional<LedgerStore> server = wanted.database().isPresent()
                ? Optional.of(server(wanted.database().get()))
                : Optional.empty();
        LedgerStore file = LedgerStore.file(StateDirectory.LEDGER.in(settings));
        localLedger = new LocalLedger(file, wanted.keep(), server.isPresent(), time);
        central = server.map(it -> CentralLedger.open(file, it, wanted.keep(), time));
        sessionLedger = SessionLedger.open(
                localLedger,
                agent,
                agent::observation,
                new SessionPeriods(wanted.prices(), userDirectory::groupsOf),
                startedAt,
                time);
        metrics.gauge(
                "carrel.ledger.waiting", "Number of usage ledger rows waiting to be written", Map.of(), this::waiting);
        metrics.counter(
                "carrel.ledger.lost",
                "Number of usage ledger rows that were dropped because the memory buffer was full",
                Map.of(),
                localLedger::lost);
        metrics.gauge(
                "carrel.ledger.faults",
                "1 if writing to the usage ledger or its database is failing, otherwise 0",
                Map.of(),
                () -> activeAlerts().isEmpty() ? 0 : 1);
    }

    /// If this node's disk is a copy of another node's disk, moves the copied ledger to a separate directory.
    /// Otherwise, the other node's usage would be counted twice.
    public static void moveCopyAside(Settings settings, NodeIdentity identity) throws IOException {
        if (identity.copiedFrom().isEmpty()) return;
        NodeId other = identity.copiedFrom().get();
        Path ledger = StateDirectory.LEDGER.in(settings);
        Path aside = ledger.resolve("ledger.of-" + other);
        if (LedgerStore.moveTo(ledger, aside))
            log.warn(
                    "this disk appears to be a copy of another node's disk. Carrel moved the copied usage"
                            + " ledger to a separate directory to avoid counting the same usage twice. If the disk"
                            + " was moved here rather than copied, stop Carrel and move the ledger files back to"
                            + " their original directory. current_directory={} original_directory={}",
                    aside,
                    ledger);
    }

    private static LedgerStore server(LedgerSettings.Database database) throws IOException {
        Optional<Path> file = database.passwordFile();
        String password = file.isPresent() ? password(file.get()) : "";
        return LedgerStore.server(database.url(), database.user().orElse(""), password);
    }

    private static final int MAX_PASSWORD_BYTES = 4096;

    private static String password(Path file) throws IOException {
        try {
            return TextFile.read(file, MAX_PASSWORD_BYTES).strip();
        } catch (IOException unreadable) {
            throw new IOException(
                    "could not read the password for the ledger database (" + unreadable
                            + "); ledger.password-file must be readable by the user that Carrel runs as",
                    unreadable);
        }
    }

    private long waiting() {
        return localLedger.unwrittenCount()
                + central.map(CentralLedger::backlog).orElse(0L);
    }

    /// Writes a snapshot of this node's ledger to a new file.
    public void copy(Path to) throws IOException {
        localLedger.copy(to);
    }

    /// Returns the ledger of this node's sessions.
    public SessionLedger sessionLedger() {
        return sessionLedger;
    }

    /// @param all the ledgers of all nodes
    public UsageReports reports(ClusterLedger all) {
        return central.<UsageReports>map(it -> it).orElse(all);
    }

    /// Returns the source of weekly usage for quota checks.
    public UsedTime usedTime(ClusterLedger all) {
        return new WeeklyUsage(all, central, time, ZoneId.systemDefault());
    }

    /// Returns the ledger in which pool managers record the runs of instances.
    public MachineRuns machineRuns(ClusterLedger all) {
        return new MachineLedger(node, localLedger, all, userDirectory::groupsOf);
    }

    @Override
    public List<Alert> activeAlerts() {
        return Stream.concat(
                        localLedger.problem().stream().map(it -> LOCAL_FAILED.with("cause", it)),
                        central.flatMap(CentralLedger::problem).stream().map(it -> DATABASE_FAILED.with("cause", it)))
                .toList();
    }

    @Override
    public void close() {
        sessionLedger.close();
        central.ifPresent(CentralLedger::close);
        localLedger.close();
    }
}
