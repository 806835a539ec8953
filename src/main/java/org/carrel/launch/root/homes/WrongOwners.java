package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.accounts.ExtraUids;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Chown;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds, locks and repairs the homes and replicas whose files belong to the wrong one of Carrel's uids
/// (docs/adr/0083). Their users cannot read them, and another user usually can. This class requires root.
public final class WrongOwners {
    private static final AlertType WRONG_UID = AlertType.error(
            "files.wrong-uid",
            "these directories in {directory} belong to the wrong uid, so other users may have had access: {names}",
            "run `carrel storage --repair` on this node to give each directory to the user whose name it has");

    private static final Logger log = LoggerFactory.getLogger(WrongOwners.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_NAMES = 10;

    private final Directories directories;
    private final Uids uids;
    private final UidsOnDisk disk;

    public WrongOwners(Directories directories, Path uidFile) {
        this(directories, new Uids(uidFile, Optional.empty(), new UidsOnDisk(directories, uidFile)));
        ExtraUids.activate(directories);
    }

    public WrongOwners(Directories directories, Uids uids) {
        this.directories = directories;
        this.uids = uids;
        this.disk = new UidsOnDisk(directories, uids.file());
    }

    /// Reports the directories without changing anything.
    public Optional<Alert> problem() throws IOException, InterruptedException {
        return alert(new FileTimeouts().run(directories.homes(), TIMEOUT, this::find));
    }

    /// Gives each directory to the user whose name it has. An interrupted repair can be repeated.
    /// @return the repaired directories
    public List<Path> repair() throws IOException, InterruptedException {
        SessionAccounts accounts = new SessionAccounts(directories.accounts(), uids, directories.homes());
        List<OwnedDirectory> wrong = find();
        for (OwnedDirectory directory : wrong) {
            directory.lock();
            FileOwner owner = accounts.of(directory.user()).owner();
            Chown.changeOwner(directory.path(), new FileOwner(directory.uid(), directory.uid()), owner);
            directory.unlock(owner);
        }
        return wrong.stream().map(OwnedDirectory::path).toList();
    }

    /// Locks and reports the directories. Unlocks a directory if the uid file agrees with it again.
    public Optional<Alert> lockAll() throws IOException {
        List<OwnedDirectory> all = list();
        Predicate<OwnedDirectory> isWrong = isWrong();
        for (OwnedDirectory directory : all) {
            if (isWrong.test(directory) == directory.isLocked()) continue;
            try {
                if (directory.isLocked()) directory.unlock(new FileOwner(directory.uid(), directory.uid()));
                else {
                    directory.lock();
                    log.warn(
                            "locked a directory that has the wrong owner path={} uid={}",
                            directory.path(),
                            directory.uid());
                }
            } catch (IOException failed) {
                log.warn("could not change the owner of a directory cause={}", failed.toString());
            }
        }
        return alert(all.stream().filter(isWrong).toList());
    }

    private List<OwnedDirectory> find() throws IOException {
        return list().stream().filter(isWrong()).toList();
    }

    /// A held copy is left out, because it has a user's uid only while it is being returned to that user.
    private List<OwnedDirectory> list() throws IOException {
        return disk.directories().stream().filter(it -> it.kind() != Kind.HELD).toList();
    }

    /// Call this method after `list`, because a uid is assigned before its home is created.
    private Predicate<OwnedDirectory> isWrong() throws IOException {
        Map<Owner, Integer> assigned = uids.current();
        Set<Integer> taken = Set.copyOf(assigned.values());
        return directory -> {
            Integer own = assigned.get(directory.user());
            return own == null ? taken.contains(directory.uid()) : own != directory.uid();
        };
    }

    private Optional<Alert> alert(List<OwnedDirectory> wrong) {
        if (wrong.isEmpty()) return Optional.empty();
        String names = names(wrong.stream().map(OwnedDirectory::path).toList());
        return Optional.of(WRONG_UID.with("directory", directories.homes(), "names", names));
    }

    /// Lists the names of the first directories for an alert.
    static String names(List<Path> paths) {
        String names = paths.stream()
                .map(it -> it.getFileName().toString())
                .sorted()
                .limit(MAX_NAMES)
                .collect(Collectors.joining(", "));
        return paths.size() > MAX_NAMES ? names + " and " + (paths.size() - MAX_NAMES) + " more" : names;
    }
}
