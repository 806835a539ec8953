package org.carrel.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.backup.Archive;
import org.carrel.backup.Archive.Checked;
import org.carrel.backup.Archive.OfNode;
import org.carrel.backup.Archive.Whole;
import org.carrel.backup.FilesRestore;
import org.carrel.backup.KeyPart;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.home.LocalHomes;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.ledger.Books;
import org.carrel.port.HomeFiles;
import org.carrel.trust.ClusterKey;
import org.jspecify.annotations.Nullable;

/// Makes this machine one of a backup's nodes: takes its parts as they come, files first. Where sessions are known
/// already, they may still run: then the journal, the ledger and the homes that are here are newer than the backup and
/// stay, and the next start finds those sessions. Users' files are unpacked by the privileged starter, as everywhere:
/// from then on this program isn't root.
public final class NodeRestore implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private final OfNode node;
    private final Set<NodeName> others;
    private final Set<String> whole;
    private final KindRegistry plugIns;
    private final String aside = ".before-restore-" + TIME.format(Instant.now());
    private Optional<KeyPart> key = Optional.empty();
    private @Nullable Settings settings;
    private @Nullable Launchers launchers;
    private @Nullable ProcessLauncher launcher;
    private Set<Owner> present = Set.of();
    private boolean hasSessions;
    private int homes;
    private int kept;
    private int replaced;

    /// @param node   one of those in the archive
    /// @param others whose users' files and ledgers this machine takes too
    public NodeRestore(Checked archive, OfNode node, Set<NodeName> others, KindRegistry plugIns) {
        this.node = node;
        this.others = Set.copyOf(others);
        this.plugIns = plugIns;
        this.whole = archive.end().parts().stream().map(Whole::name).collect(Collectors.toSet());
    }

    /// @throws IOException when a Carrel runs here with that state
    public static void mustBeIdle(OfNode node) throws IOException {
        Path state = Path.of(node.state());
        if (StartupChecks.isInUse(state.resolve("agent")))
            throw new IOException("Carrel is running with the state directory " + state
                    + ". Stop it first (sessions keep running): systemctl stop carrel");
    }

    /// of users and services
    public int homes() {
        return homes;
    }

    /// Homes that were here and stayed.
    public int kept() {
        return kept;
    }

    /// Files that were there and are others now; the old ones have longer names.
    public int replaced() {
        return replaced;
    }

    /// the end of those longer names
    public String aside() {
        return aside;
    }

    /// How often the archive is to be read, and by whom: the settings say where all else belongs, and may stand behind
    /// another machine's parts.
    public List<Archive.Taker> takers() {
        return others.isEmpty() ? List.of(this::take) : List.of(this::takeFiles, this::takeData);
    }

    private void take(String part, InputStream from) throws IOException, InterruptedException {
        takeFiles(part, from);
        takeData(part, from);
    }

    private void takeFiles(String part, InputStream from) throws IOException {
        if (!whole.contains(part)) return;
        if (part.equals(Archive.KEY)) key = Optional.of(KeyPart.read(from));
        if (part.equals(node.name() + "/" + BackupSide.FILES)) files(from);
    }

    private void takeData(String part, InputStream from) throws IOException, InterruptedException {
        int slash = part.indexOf('/');
        if (!whole.contains(part) || slash < 0) return;
        String of = part.substring(0, slash);
        String own = part.substring(slash + 1);
        if (!of.equals(node.name()) && !others.contains(new NodeName(of))) return;
        if (own.equals(BackupSide.LEDGER)) ledger(from);
        else if (own.startsWith(BackupSide.HOMES)) home(BackupSide.ownerOf(own), from);
    }

    private void home(Owner owner, InputStream from) throws IOException, InterruptedException {
        HomeFiles files = homeFiles();
        if (present.contains(owner)) kept++;
        else {
            files.unpack(owner, from);
            homes++;
        }
    }

    private void files(InputStream from) throws IOException {
        Path state = Path.of(node.state());
        Path agent = state.resolve("agent");
        Path book = state.resolve("home").resolve("book");
        hasSessions = hasEntries(agent.resolve("journal"));
        replaced = new FilesRestore(
                        path -> hasSessions && (path.startsWith(agent) || path.equals(book) && Files.exists(book)),
                        aside,
                        Privileges.isRoot())
                .put(from);
        settings = load();
        Path ledger = Launchers.ledgerDirectory(settings);
        if (!hasSessions) Books.layAside(ledger, ledger.resolve("ledger" + aside));
        if (!others.isEmpty())
            LocalHomes.takeOver(Launchers.homeDirectory(settings), new NodeName(node.name()), others);
        Path directory = settings.cluster().key();
        if (key.isPresent() && Files.notExists(directory)) {
            Files.createDirectories(directory.resolveSibling(""));
            ClusterKey.put(directory, key.get().files());
        }
    }

    private static boolean hasEntries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) return false;
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isPresent();
        }
    }

    private Settings load() throws IOException {
        Path file = Path.of(node.settings());
        Configuration configuration = Configuration.here(
                Files.exists(file) ? Optional.of(file) : Optional.empty(), Map.of(), plugIns.traits());
        return switch (configuration.loadToJoin()) {
            case Loaded.Usable(var usable, var _) -> usable;
            case Loaded.Unusable(var report) ->
                throw new IOException("the settings were restored, but they are not valid on this machine; fix " + file
                        + " and run the restore again:\n" + report.pretty());
        };
    }

    /// Added to what is here: the ledger of sessions that may still run, or those of other machines.
    private void ledger(InputStream from) throws IOException {
        Path directory = Launchers.ledgerDirectory(restored());
        Path beside = Files.createDirectories(directory.resolve("restore"));
        Path copy = beside.resolve(BackupSide.LEDGER);
        try {
            Files.copy(from, copy, StandardCopyOption.REPLACE_EXISTING);
            Books.merge(directory, beside);
        } finally {
            for (String part : List.of("-wal", "-shm", "")) Files.deleteIfExists(Path.of(copy + part));
            Files.deleteIfExists(beside);
        }
    }

    private Settings restored() throws IOException {
        if (settings == null) throw new IOException("the backup contains no settings for node " + node.name());
        return settings;
    }

    private HomeFiles homeFiles() throws IOException, InterruptedException {
        if (launcher == null) {
            Settings here = restored();
            launchers = Launchers.begin(
                    Optional.empty(), here, Launchers.uids(here.sharedHomes().orElse(here.stateDirectory())));
            launchers.giveUpRoot(here);
            launcher = launchers.launcher();
            // without sessions they are nobody's desk: the backup's take their place, and they are kept aside
            if (hasSessions) present = Set.copyOf(launcher.homes().orElseThrow().present());
        }
        return launcher.homes().orElseThrow();
    }

    @Override
    public void close() throws IOException {
        if (launcher != null) launcher.close();
        if (launchers != null) launchers.close();
    }
}
