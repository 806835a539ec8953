package org.carrel.launch.root.accounts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;

/// Builds the command prefix that makes a program run with a user's privileges instead of root's.
public final class Setpriv {
    private Setpriv() {}

    /// Returns a command prefix that switches to the uid and its primary group, without supplementary groups.
    public static List<String> dropTo(int uid) {
        return dropTo(uid, OptionalInt.empty());
    }

    /// A group folder's gid becomes the primary group. The user's sessions then cannot trace the process, which would
    /// let them keep the gid after leaving the group. Source: ptrace(2), "Ptrace access mode checking".
    static List<String> dropTo(int uid, OptionalInt folderGid) {
        Optional<ProcStat> self = Proc.stat(ProcessHandle.current().pid());
        return dropTo(uid, folderGid, self.map(ProcStat::hasTerminal).orElse(true));
    }

    /// A command such as `carrel home import` runs in root's terminal. The program must leave that terminal,
    /// because the user's other processes can trace the program. Source: ioctl_tty(2), `TIOCSTI`.
    static List<String> dropTo(int uid, OptionalInt folderGid, boolean hasTerminal) {
        int gid = Uids.isInCarrelRange(uid)
                ? uid
                : SystemAccounts.of(uid).map(Account::gid).orElse(uid);
        List<String> command = new ArrayList<>();
        if (hasTerminal) command.add("/usr/bin/setsid");
        command.addAll(folderGid.isEmpty() ? dropTo(uid, gid) : dropTo(uid, folderGid.getAsInt(), "--groups=" + gid));
        return command;
    }

    public static List<String> dropTo(int uid, int gid) {
        return dropTo(uid, gid, "--clear-groups");
    }

    public static List<String> dropTo(int uid, int gid, String groups) {
        return List.of(
                "/usr/bin/setpriv",
                "--reuid=" + uid,
                "--regid=" + gid,
                groups,
                "--no-new-privs",
                "--inh-caps=-all",
                "--bounding-set=-all");
    }
}
