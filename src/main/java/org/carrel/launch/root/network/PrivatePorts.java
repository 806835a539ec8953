package org.carrel.launch.root.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.file.AtomicFile;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionUids;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's [PortRules] in the kernel for as long as the node has sessions. A copy of the rules is in the run
/// directory, where the machine's firewall can include it.
///
/// This class has no timer, and acts only on Carrel's requests. After a hot restart, the previous starter therefore
/// does not bring back its own rules.
public final class PrivatePorts {
    private static final Logger log = LoggerFactory.getLogger(PrivatePorts.class);
    private static final Duration MIN_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Directories directories;
    private final Uids uids;
    private final SessionUids sessions;
    private final PortRules rules;
    private final Path copy;
    private final AtomicLong nextCheckNanos = new AtomicLong(System.nanoTime());
    private Set<Integer> scriptUids = Set.of();
    private String script = "";
    private boolean hasRemovedAbandoned;
    private boolean isFailing;

    public PrivatePorts(Directories directories, Uids uids, SessionUids sessions) {
        this.directories = directories;
        this.uids = uids;
        this.sessions = sessions;
        this.rules = PortRules.of(directories.sessions());
        this.copy = directories.run().resolve(rules.fileName());
    }

    /// Returns why the rules cannot be loaded or are not in effect, if so. Only root can find that out.
    public static Optional<String> problem(Directories directories) {
        PortRules rules = PortRules.of(directories.sessions());
        try {
            Nftables.check(rules.script(Set.of(Uids.FIRST)));
            return isLoaded(rules, Files.readString(directories.run().resolve(rules.fileName())))
                    ? Optional.empty()
                    : Optional.of("the nftables table " + rules.table()
                            + " is missing or outdated; make sure that Carrel is running, and read its log");
        } catch (NoSuchFileException noSessions) {
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// Brings back rules that a firewall reload has deleted. Most calls return at once.
    public void updateIfDue() {
        long due = nextCheckNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextCheckNanos.compareAndSet(due, now + MIN_CHECK_INTERVAL.toNanos())) update();
    }

    /// Makes the rules match the sessions' directories. A failure is only logged, because sessions must still start.
    /// The lock is held while nft runs, so that older rules never replace newer ones.
    public synchronized void update() {
        try {
            Set<Integer> wanted = directories.hasPrivatePorts() ? sessionUids() : Set.of();
            if (wanted.isEmpty()) remove();
            else install(wanted);
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) log.warn("could not update the rules for private ports reason=\"{}\"", e.getMessage());
            isFailing = true;
        }
    }

    private Set<Integer> sessionUids() throws IOException {
        Set<Integer> found = new HashSet<>(sessions.current().values());
        found.removeIf(uids::isOfService);
        return found;
    }

    private void install(Set<Integer> wanted) throws IOException {
        if (!wanted.equals(scriptUids)) {
            script = rules.script(wanted);
            scriptUids = wanted;
        } else if (isLoaded(rules, script)) return;
        try {
            AtomicFile.replace(copy, script.getBytes(StandardCharsets.UTF_8));
        } finally {
            Nftables.load(script);
        }
        if (!hasRemovedAbandoned) removeAbandoned();
    }

    private void remove() throws IOException {
        if (scriptUids.isEmpty() && !Files.exists(copy)) return;
        if (Nftables.chain(rules.table(), "output").isPresent()) Nftables.load(rules.removal());
        Files.deleteIfExists(copy);
        scriptUids = Set.of();
    }

    /// Deletes the tables of nodes that were killed and whose state directories were then deleted.
    private void removeAbandoned() throws IOException {
        hasRemovedAbandoned = true;
        for (String table : Nftables.tables()) {
            PortRules other = new PortRules(table);
            if (other.sessions().filter(Files::notExists).isPresent()) Nftables.load(other.removal());
        }
    }

    private static boolean isLoaded(PortRules rules, String script) {
        return Nftables.chain(rules.table(), "output")
                .filter(listing -> PortRules.matches(listing, script))
                .isPresent();
    }
}
