package org.carrel.launch.protocol;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchException;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.storage.FolderCheck;

/// The operations on sessions' processes and files. They run either directly in this JVM (`LocalProcessControl`) or
/// through the privileged starter (`StarterClient`).
public interface ProcessControl extends AutoCloseable {
    SessionLeader start(ProcessSpec spec) throws LaunchException, InterruptedException;

    /// Creates the directories for a container session; see `ContainerHost.createDirectories`.
    ContainerHost.RunAs createDirectories(SessionId id, HomeRequest home, Map<String, String> files)
            throws LaunchException, InterruptedException;

    /// Atomically replaces one of the session's startup files.
    void replaceFile(SessionId id, String name, String text) throws IOException;

    /// Deletes all of the session's files except its log; see `ContainerHost.deleteAllButLog`.
    void deleteAllButLog(SessionId id) throws IOException;

    /// Opens a connection to the container engine; see `ContainerHost.engine`.
    SocketChannel engine() throws IOException;

    void signal(SessionLeader identity, Signal signal) throws IOException;

    void onReady(SessionLeader identity) throws IOException;

    /// Returns the session's resource usage, which is at most half a second old.
    Usage usage(SessionLeader identity) throws IOException;

    /// Returns the leaders of all running sessions, up to 10,000.
    List<SessionLeader> scan() throws IOException;

    void clean(SessionLeader identity) throws IOException;

    void forget(SessionId id) throws IOException;

    /// Returns the `rsession` processes of the machine's RStudio Server, regardless of who started them. The list
    /// has at most `RSessions.MAX_PROCESSES` entries.
    List<RSession> rsessions() throws IOException;

    /// Returns the working directories of the `rsession` processes. Paths that are longer than
    /// `RSessions.MAX_PATH_BYTES` are omitted.
    List<RSession.Location> rsessionLocations() throws IOException;

    /// @throws IOException if the process has exited
    RSession.Use use(RSession session) throws IOException;

    /// Sends a signal to an `rsession`, immediately after verifying its identity. Does nothing if the process has
    /// exited.
    void signal(RSession session, Signal signal) throws IOException;

    /// Runs `WorkspaceScript` as a personal system account, and returns its report.
    String runWorkspaceScript(int uid, WorkspaceScript.Action action) throws IOException;

    /// Returns the processes of a session that each serve one connection.
    List<ForkingServers.Child> children(SessionLeader identity) throws IOException;

    /// Stops the processes that serve the connection, including their descendants. Returns when they have exited,
    /// or after a few seconds.
    void end(SessionLeader identity, long connection) throws IOException;

    /// Deletes the working directories that exited processes have left behind.
    /// @param directories the path prefix of the directories; see `ForkingServers.sweep`
    void sweep(SessionLeader identity, String directories) throws IOException;

    /// See `LocalLauncher.changedOriginals`.
    List<String> changedOriginals(SessionLeader identity) throws IOException;

    /// Runs a Slurm command as the user; see `SlurmRunner.runAs`.
    SlurmRunner.Output runSlurm(UserId user, SlurmCommand command)
            throws IOException, LaunchException, InterruptedException;

    UserFiles userFiles();

    CgroupWriter cgroupWriter();

    /// Returns whether each user's processes have a separate uid.
    boolean hasSeparateUids();

    /// See `GroupDirectories.prepare`.
    Path prepareFolder(GroupFolder folder) throws IOException, InterruptedException;

    /// See `GroupDirectories.check`.
    FolderCheck.Result checkFolder(FolderCheck check) throws IOException, InterruptedException;

    /// Returns the bytes that a writable folder uses.
    long measureFolder(GroupFolder folder) throws IOException, InterruptedException;

    /// Returns the bytes that the temporary files of a process or container session use.
    long measureTemporaryFiles(SessionId id) throws IOException;

    /// Returns the bytes that each uid's files use in a writable folder.
    Map<Integer, Long> measureFolderByUid(GroupFolder folder) throws IOException, InterruptedException;

    Map<Integer, Long> measureTmpByUid(SharedTmp tmp) throws IOException, InterruptedException;

    /// Returns the bytes of the deleted files that each uid's processes still write to on one file system.
    Map<Integer, Long> measureDeletedFilesByUid(long device) throws IOException, InterruptedException;

    /// Returns how much each uid's running processes have written to any disk.
    Map<Integer, Long> writtenBytesByUid() throws IOException;

    @Override
    void close();

    /// Prepares for a likely `start`, without blocking.
    default void expectStart() {}

    /// Sets the lookup of a name's former account, whose uid the name's present user must not get.
    default void findFormerAccountsWith(Function<UserId, Optional<AccountId>> lookup) {}
}
