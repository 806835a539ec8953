package org.carrel.server.host;

import java.nio.file.Path;
import org.carrel.config.NodeRevisions;
import org.carrel.config.Settings;

/// The subdirectories of the state directory, in which Carrel's unprivileged system user stores data.
///
/// The state directory itself belongs to root. `PrivilegedStartup` therefore creates each subdirectory and changes its
/// owner before Carrel drops root privileges. If you add a constant, its subdirectory is set up and backed up
/// automatically (see `BackupScope`).
public enum StateDirectory {
    /// The agent's journal and sockets. Sessions' files are elsewhere and belong to their users.
    AGENT("agent"),
    AUDIT("audit"),
    AUTH("auth"),
    /// The list of home directory replicas, and the node name that the cluster has recorded for the home
    /// directories on this disk.
    HOME("home"),
    LEDGER("ledger"),
    /// The load history of this machine.
    LOAD("load"),
    /// The cluster members that this node knew when it last ran.
    MEMBERSHIP("cluster"),
    /// This node's identity and certificate, and the list of revoked nodes.
    NODE("node"),
    /// Courses and notices.
    PORTAL("portal"),
    /// The unpacked versions of published apps. If a version is missing, Carrel unpacks it again.
    PUBLISHED("published"),
    /// The archives of published apps, environments and read-only folders.
    PUBLISHING("publishing"),
    /// The archives and the unpacked apps of revisions. A backup includes both, because the settings of a restored
    /// node refer to the unpacked apps.
    REVISIONS("revisions"),
    /// The output and history of sessions that have ended.
    SESSION_LOGS("session-logs"),
    /// The shared settings that this node has received, with their secret files.
    SETTINGS(NodeRevisions.DIRECTORY),
    /// The replicated store.
    STORE("store");

    private final String directoryName;

    StateDirectory(String directoryName) {
        this.directoryName = directoryName;
    }

    public Path in(Settings settings) {
        return in(settings.stateDirectory());
    }

    public Path in(Path stateDirectory) {
        return stateDirectory.resolve(directoryName);
    }

    /// Returns the path of the socket through which local commands call the API without a token.
    public static Path localSocket(Settings settings) {
        return AGENT.in(settings).resolve("local.sock");
    }

    /// Returns the file that lists the ended sessions. It is stored next to the session logs.
    public static Path historyFile(Settings settings) {
        return SESSION_LOGS.in(settings).resolve("history.jsonl");
    }
}
