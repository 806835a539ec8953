package org.carrel.launch.protocol;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.launch.storage.FolderCheck;

/// The requests to the privileged starter and its responses. `StarterWire` defines their encoding.
public final class StarterMessages {
    private StarterMessages() {}

    /// The settings that the parent process sends before any request.
    /// @param uids the file that records the users' uids
    /// @param engine the socket of the container engine
    /// @param accounts the mapping of users to system accounts; see `Directories`
    /// @param pamService the PAM service, or an empty string for none
    /// @param rservers the RStudio Server sockets, for each of which the starter opens a relay
    /// @param extraUids the second range of uids as `FIRST-LAST`, or an empty string for none
    /// @param uid the user that may connect to the starter's socket
    public record Configuration(
            String sessions,
            String homes,
            String run,
            String uids,
            String socket,
            String engine,
            Map<String, String> accounts,
            String pamService,
            List<String> rservers,
            boolean usesSlurm,
            boolean hasPrivatePorts,
            boolean hasPrivateTmp,
            String extraUids,
            int uid,
            int gid) {
        public Configuration {
            accounts = Map.copyOf(accounts);
            rservers = List.copyOf(rservers);
        }
    }

    /// A request for one operation of `ProcessControl`. Unless stated otherwise, the response on success is `Done`.
    public sealed interface Request {
        /// The response is `Started` or `Refused`.
        record Start(ProcessSpec spec) implements Request {}

        record SendSignal(Signal signal, SessionLeader to) implements Request {}

        record MarkReady(SessionLeader identity) implements Request {}

        /// The response is `Measured`.
        record Measure(SessionLeader identity) implements Request {}

        /// The response is `Found`.
        record Scan() implements Request {}

        record PrepareFolder(GroupFolder folder) implements Request {}

        record CheckFolder(FolderCheck check) implements Request {}

        record MeasureFolder(GroupFolder folder) implements Request {}

        /// The response is `MeasuredFolder`.
        record MeasureTemporaryFiles(SessionId id) implements Request {}

        /// The response is `BytesByUid`.
        record MeasureFolderByUid(GroupFolder folder) implements Request {}

        /// The response is `BytesByUid`.
        record MeasureTmpByUid(SharedTmp tmp) implements Request {}

        /// The response is `BytesByUid`.
        record CountWrittenBytes() implements Request {}

        /// The response is `BytesByUid`.
        record MeasureDeletedFiles(long device) implements Request {}

        /// The response is `FoundCap`.
        record FindCap(boolean isForContainers) implements Request {}

        record PrepareCap(SessionId id, long capBytes) implements Request {}

        /// The response is `ChangedCgroup`.
        record ChangeCgroup(CgroupWriter.Step step, SessionId id, String cgroup) implements Request {}

        record Clean(SessionLeader identity) implements Request {}

        record Forget(SessionId id) implements Request {}

        /// Requests an archive of the user's home directory. The starter sends the archive as `ChunkedBytes`
        /// frames. If `inUse` is true, the final response is `Packed`. Otherwise it is `Done`.
        /// @param inUse whether sessions may be using the home; see `HomeFiles.packInUse`
        record Pack(Owner user, boolean inUse) implements Request {}

        /// The response is `FoundHomes`.
        record Homes() implements Request {}

        /// Replaces the user's home directory with an archive. The starter responds with `Done`, receives the
        /// archive as `ChunkedBytes` frames, and responds with `Done` again.
        record Unpack(Owner user) implements Request {}

        /// Says that another person's account also had this name. The request that depends on this fact follows
        /// on the same connection.
        record ReusedName(UserId name, AccountId former) implements Request {}

        record SetAside(Owner user, boolean isRedundant) implements Request {}

        /// Requests `ReplicaFiles.serve`. Both sides exchange `ChunkedBytes` frames, and then the starter
        /// responds with `Done`.
        record ServeCopy(StoredCopy copy, Owner user) implements Request {}

        /// Requests `ReplicaFiles.receive`. Both sides exchange `ChunkedBytes` frames, and then the starter
        /// responds with `Done`.
        record ReceiveReplica(Owner user, HomeLabel label, long bytesPerSecond) implements Request {}

        /// Requests `ReplicaFiles.receiveIntoFolder`. Both sides exchange `ChunkedBytes` frames, and then the
        /// starter responds with `Folder`.
        record ReceiveBeside(Owner user, String folder, boolean isHandOver, long bytesPerSecond) implements Request {}

        /// Streams in both directions. The response `Changed` says whether a worker ran.
        record RunWorker(FileWorkers.Spec spec) implements Request {}

        record RestoreReplica(Owner user) implements Request {}

        record FlushHome(Owner user) implements Request {}

        /// The response is `Inspected`.
        record InspectHome(Owner user) implements Request {}

        /// Requests `ReplicaFiles.receiveWhole`, with the same exchange as `ReceiveReplica`.
        record ReceiveHome(Owner user, HomeLabel label) implements Request {}

        record DemoteHome(Owner user, HomeLabel label) implements Request {}

        /// The response is `Fingerprint`.
        record FingerprintHome(Owner user, Duration minAge) implements Request {}

        record PruneReplica(Owner user, boolean isObsolete, Instant now) implements Request {}

        record LimitSnapshots(Owner user, long maxBytes, Instant now) implements Request {}

        /// The response is `Changed`, which says whether work is left.
        record UnshareSnapshots(Owner user) implements Request {}

        /// The response is `FoundCopies`.
        record Copies() implements Request {}

        /// The response is `FoundCopies`.
        record FormerCopies() implements Request {}

        record Erase(StoredCopy former) implements Request {}

        /// The response is `FoundCopies` with exactly one element.
        record FindCopy(Owner user, StoredCopy.Kind kind) implements Request {}

        /// The response is `Changed`.
        record Relabel(StoredCopy copy, HomeLabel label) implements Request {}

        /// The response is `Changed`.
        record Hold(StoredCopy copy, boolean isAccountGone) implements Request {}

        /// The response is `Folder`.
        record BringBack(StoredCopy held, Owner user, AccountId account, String folder) implements Request {}

        /// The response is `FoundRSessions`.
        record RSessions() implements Request {}

        /// The response is `FoundLocations`.
        record LocateRSessions() implements Request {}

        /// The response is `MeasuredRSession`.
        record MeasureRSession(RSession session) implements Request {}

        record SignalRSession(Signal signal, RSession to) implements Request {}

        /// The response is `WorkspaceReport`.
        record RunWorkspaceScript(int uid, WorkspaceScript.Action action) implements Request {}

        /// The response is `FoundChildren`.
        record Children(SessionLeader identity) implements Request {}

        record EndChild(SessionLeader identity, long connection) implements Request {}

        /// The response is `FoundChanges`.
        record CompareCopy(SessionLeader identity) implements Request {}

        record Sweep(SessionLeader identity, String directories) implements Request {}

        /// The response is `DirectoriesCreated` or `Refused`.
        record CreateDirectories(SessionId id, HomeRequest home, Map<String, String> files) implements Request {
            public CreateDirectories {
                files = ProcessSpec.validateFiles(files);
            }
        }

        record ReplaceFile(SessionId id, String name, String text) implements Request {}

        record DeleteAllButLog(SessionId id) implements Request {}

        /// This request has no response message. The connection then carries one HTTP exchange with the
        /// container engine.
        record Engine() implements Request {}

        /// The response is `Done` or `Refused`.
        record AwaitHome(HomeRequest home) implements Request {}

        /// The response is `Slurm` or `Refused`.
        record Slurm(UserId user, SlurmCommand command) implements Request {}

        /// The response is `HungFiles`.
        record HungFiles() implements Request {}

        /// The response is `StorageProblem`.
        record StorageProblem() implements Request {}

        /// Does the slow part of `Sleep` while other requests can still be sent. The response is `Done` or `Refused`.
        record PrepareSleep() implements Request {}

        /// The starter either responds with `Done` and exits, or responds with `Refused`.
        record Sleep() implements Request {}
    }

    public sealed interface Response {
        record Done() implements Response {}

        /// @param path empty if sessions cannot be capped
        record FoundCap(String path) implements Response {}

        record ChangedCgroup(boolean isFinished) implements Response {}

        record PreparedFolder(String path) implements Response {}

        record CheckedFolder(FolderCheck.Result result) implements Response {}

        record MeasuredFolder(long bytes) implements Response {}

        record BytesByUid(Map<Integer, Long> all) implements Response {
            public BytesByUid {
                all = Map.copyOf(all);
            }
        }

        record Started(SessionLeader identity) implements Response {}

        record Measured(Usage usage) implements Response {}

        record Found(List<SessionLeader> all) implements Response {
            public Found {
                all = List.copyOf(all);
            }
        }

        /// @param all the owners of the homes
        record FoundHomes(List<Owner> all) implements Response {
            public FoundHomes {
                all = List.copyOf(all);
            }
        }

        record FoundRSessions(List<RSession> all) implements Response {
            public FoundRSessions {
                all = List.copyOf(all);
            }
        }

        record FoundLocations(List<RSession.Location> all) implements Response {
            public FoundLocations {
                all = List.copyOf(all);
            }
        }

        record MeasuredRSession(RSession.Use use) implements Response {}

        record WorkspaceReport(String text) implements Response {}

        record FoundChildren(List<Child> all) implements Response {
            public FoundChildren {
                all = List.copyOf(all);
            }
        }

        record DirectoriesCreated(ContainerHost.RunAs runAs) implements Response {}

        /// @param all the paths of the unresponsive files
        record HungFiles(List<String> all) implements Response {
            public HungFiles {
                all = List.copyOf(all);
            }
        }

        record StorageProblem(Optional<Alert> problem) implements Response {}

        record FoundCopies(List<StoredCopy> all) implements Response {
            public FoundCopies {
                all = List.copyOf(all);
            }
        }

        record Slurm(SlurmRunner.Output output) implements Response {}

        record Changed(boolean isChanged) implements Response {}

        record Fingerprint(String text) implements Response {}

        record Inspected(HomeContents contents) implements Response {}

        /// @param name the name of the folder that was created in a home, if any
        record Folder(Optional<String> name) implements Response {}

        record FoundChanges(List<String> paths) implements Response {}

        /// @param unreadable the files that could not be read; see `HomeFiles.packInUse`
        record Packed(List<String> unreadable) implements Response {
            public Packed {
                unreadable = List.copyOf(unreadable);
            }
        }

        /// @param message a message for the user that explains why the session could not be started
        record Refused(Message message) implements Response {}

        /// An error, which can be the response to any request.
        /// @param message a message for the administrator
        record Failed(String message) implements Response {}
    }
}
