package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.ReplicaFiles;

/// Starts workloads that outlive the Carrel process, and finds them again by their handles. The contract test is
/// `LauncherContract`.
public interface Launcher extends AutoCloseable {
    String name();

    /// Returns access to the users' homes, if this launcher stores them.
    default Optional<HomeFiles> homes() {
        return Optional.empty();
    }

    /// Returns access to the replicas of homes, if this launcher can store them.
    default Optional<ReplicaFiles> replicas() {
        return Optional.empty();
    }

    /// Returns the user's home directory if it is on this machine. The directory is created with the user's first
    /// workload.
    default Optional<Path> home(Owner user) {
        return Optional.empty();
    }

    /// Waits until the user's home is accessible, and creates the home if it is missing. This can take as long as a
    /// disk needs to spin up, and does not count as part of a start.
    /// @throws LaunchException if the home is not accessible
    default void awaitHome(Owner user) throws LaunchException, InterruptedException {}

    /// Returns the paths of users' files whose disk or file server is not responding.
    default List<String> hungFiles() throws IOException {
        return List.of();
    }

    /// Returns the operations for workloads that fork one process per connection, if this launcher supports them.
    default Optional<ForkingServers> forks() {
        return Optional.empty();
    }

    /// Returns whether this launcher attaches to externally started workloads instead of starting them.
    default boolean attaches() {
        return false;
    }

    /// Returns whether this launcher handles the app. The first launcher that returns true is used.
    default boolean supports(App app) {
        return app.attachment().isPresent() == attaches() && !app.runsInContainer();
    }

    /// Returns the reason why a supported app cannot start now and what to do, or empty if it can start. This
    /// method may block briefly.
    default Optional<String> problem(App app) {
        return Optional.empty();
    }

    /// The prefix of the 503 response that an endpoint from `resolveEndpoint` sends when the server behind it is
    /// unreachable.
    String SERVER_UNREACHABLE_PREFIX = "RStudio Server doesn't answer at ";

    /// Returns the endpoint through which Carrel connects to an already running server.
    /// @param server the endpoint in the app's settings
    default Endpoint resolveEndpoint(Endpoint server) {
        return server;
    }

    /// Identifies the content from which new sessions start, if that can change while the settings stay the same.
    /// An example is the image to which a tag currently refers. Warm sessions with a different value are outdated.
    default Optional<String> contentVersion(App app) {
        return Optional.empty();
    }

    /// Downloads what the app's sessions need, such as an image, if it is missing. This can take minutes and does
    /// not count as part of a start.
    /// @throws LaunchException if the download fails
    default void prepare(App app, ProgressListener progress) throws LaunchException, InterruptedException {}

    interface ProgressListener {
        /// Reports the download progress. This method is not called if there is nothing to download.
        /// @param percent the progress, which never decreases
        void onProgress(int percent) throws InterruptedException;
    }

    /// Starts the workload as a detached process. Returns as soon as a handle exists, without waiting for the
    /// workload to become ready.
    /// @throws LaunchException with a message for the user and advice for the administrator
    Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException;

    /// Returns the session's directory, which contains `tmp/` and the startup files. `launch` creates the
    /// directory, and only the launcher writes to it. The path becomes `KindDriver.Site.baseDirectory`.
    Path directory(SessionId id);

    /// Atomically replaces the content of one of the session's startup files.
    /// @throws IOException if writing fails or the session was launched without that file
    default void replaceFile(SessionId id, String name, String text) throws IOException {
        throw new IOException("the " + name() + " launcher does not store files for its sessions");
    }

    /// Returns the file to which the session's standard output and standard error are appended. The agent may read
    /// and truncate the file, but the session's user may not.
    Path log(SessionId id);

    /// A session that has this startup file runs in a working copy.
    String WORKING_COPY_SCRIPT = "copy.pl";

    /// The file in which `clean` leaves what the session wrote to its working copy, in the format of `collect.pl`. The
    /// agent may read and truncate the file.
    default Optional<Path> writtenFiles(SessionId id) {
        return Optional.empty();
    }

    /// Restores the normal priority of a workload that has become ready. Workloads start at a lower priority on
    /// machines where the priority can be raised again.
    default void onReady(Handle handle) throws IOException {}

    /// Returns a sentence that describes how this launcher isolates users' sessions from each other.
    String isolation();

    /// Returns the workload's status. A pid alone is never trusted: the pid, the start time and the boot ID must
    /// all match. A zombie counts as dead.
    WorkloadStatus status(Handle handle);

    /// Finds all of Carrel's workloads on this machine, including those without a session record.
    List<Found> scan() throws IOException;

    /// Sends a signal to all processes of the workload, immediately after verifying its identity. Does nothing if
    /// the workload has exited.
    void signal(Handle handle, Signal signal) throws IOException;

    /// Returns the pid of the workload's main process for display, or empty if the process is not on this node.
    default OptionalLong pid(Handle handle) {
        return OptionalLong.empty();
    }

    /// Returns the CPU time and memory of the whole process tree.
    Usage usage(Handle handle) throws IOException;

    /// Returns the activity that the workload records in its status files, if it keeps such files.
    default Optional<Activity> activity(Handle handle) throws IOException {
        return Optional.empty();
    }

    /// @param working whether the workload is computing, even if no user is connected
    /// @param saving whether the workload is saving its state before it exits
    /// @param lastUse when the user last used the workload, if known
    /// @param project the directory of the current project, for display
    record Activity(boolean working, boolean saving, Optional<Instant> lastUse, Optional<String> project) {}

    /// Returns the sessions that users started directly in the attached server, without Carrel. Any guests beyond
    /// `MAX_GUESTS` are ignored.
    default List<Guest> guests() throws IOException {
        return List.of();
    }

    int MAX_GUESTS = 200;

    /// @param key a unique ID of the guest's session
    /// @param account the system account that owns the session
    /// @param since the start time, accurate to about a second
    record Guest(String key, String account, Instant since, Usage usage, Optional<Activity> activity) {}

    /// The owner of a listening loopback port, relative to a workload.
    enum Listener {
        NOBODY,
        WORKLOAD,
        STRANGER
    }

    /// Determines who is listening on a loopback port. Another process may have bound the port first, and would
    /// then receive the users' requests. The check fails closed: a launcher that cannot identify the listener
    /// returns `STRANGER`.
    default Listener listener(Handle handle, Endpoint.Tcp endpoint) throws IOException {
        return Listener.STRANGER;
    }

    /// Removes the sockets, temporary files and stray processes of an ended workload. The log is kept.
    void clean(SessionId id, Handle handle) throws IOException;

    /// Deletes all data of an ended session, including its log.
    void forget(SessionId id) throws IOException;

    /// Closes the launcher and leaves its workloads running.
    @Override
    void close();

    enum Signal {
        INT,
        TERM,
        /// The user-defined signals terminate any program that does not handle them.
        USR1,
        USR2,
        KILL
    }

    /// @param cpuNanos the CPU time since the start, which never decreases
    /// @param pssBytes the proportional set size
    record Usage(long cpuNanos, long pssBytes, int processes) {}

    record Found(SessionId id, Handle handle) {}

    sealed interface WorkloadStatus {
        record Alive() implements WorkloadStatus {}

        /// No process is running, but the next request starts one. Examples are a suspended R session and a
        /// session that has not been used yet.
        record Suspended() implements WorkloadStatus {}

        /// @param status the exit code, or 128 plus the signal number
        record Exited(int status) implements WorkloadStatus {}

        /// The workload ended without an exit status, because its shim was also killed or the machine
        /// restarted.
        record Vanished() implements WorkloadStatus {}
    }
}
