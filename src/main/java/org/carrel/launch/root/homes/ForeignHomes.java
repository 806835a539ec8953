package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Reports the homes that were refused because they belong to a uid that Carrel did not assign, typically
/// after an administrator has copied them in (docs/adr/0145).
///
/// Unlike `WrongOwners`, this class neither scans nor locks. The homes directory may be `/home`, where such
/// directories are normal until a session needs one.
public final class ForeignHomes {
    private static final AlertType WRONG_OWNER = AlertType.error(
            "files.wrong-owner",
            "sessions cannot start, because these home directories do not belong to their users: {names}",
            "if the files are the user's own, move the directory out of {directory}, and run"
                    + " `sudo carrel home import USER DIRECTORY --yes`."
                    + " If the user's own system account owns the directory, assign that account in"
                    + " sessions.accounts instead");

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Directories directories;
    /// The uid that owned each home when the home was refused.
    private final Map<Path, Integer> refused = new ConcurrentHashMap<>();

    public ForeignHomes(Directories directories) {
        this.directories = directories;
    }

    /// Returns whether the user can work in a home that belongs to another uid, for example through a group or
    /// an ACL. The check writes nothing, so a full disk does not affect the result.
    boolean isUsable(Path home, FileOwner user) throws IOException {
        boolean isSystemAccount = !Uids.isInCarrelRange(user.uid());
        // A PAM module may mount the real home over this directory when the session opens.
        if (isSystemAccount && directories.pamService().isPresent()) return true;
        String groups = isSystemAccount ? "--init-groups" : "--clear-groups";
        List<String> command = new ArrayList<>(Setpriv.dropTo(user.uid(), user.gid(), groups));
        command.addAll(List.of("test", "-w", home.toString(), "-a", "-x", home.toString()));
        return ChildProgram.isolated(command).runAsIo(TIMEOUT).status() == 0;
    }

    /// Records the refusal, and returns the exception to throw.
    IOException refuse(Path home, int uid, String reason) {
        refused.put(home, uid);
        return new IOException(reason);
    }

    void forget(Path home) {
        refused.remove(home);
    }

    public boolean isEmpty() {
        return refused.isEmpty();
    }

    /// Reports the refused homes that still have the same owner.
    public Optional<Alert> problem() {
        refused.entrySet().removeIf(home -> !isOwnedBy(home.getKey(), home.getValue()));
        List<Path> homes = List.copyOf(refused.keySet());
        if (homes.isEmpty()) return Optional.empty();
        return Optional.of(WRONG_OWNER.with("directory", directories.homes(), "names", WrongOwners.names(homes)));
    }

    private static boolean isOwnedBy(Path home, int uid) {
        try {
            return (int) Files.getAttribute(home, "unix:uid") == uid;
        } catch (IOException gone) {
            return false;
        }
    }
}
