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

/// Turns a launch spec into a workload that outlives this program, and finds it again by its handle.
/// Contract test: `LauncherContract`.
public interface Launcher extends AutoCloseable {
    String name();

    /// Its sessions' users' homes, when they lie with it.
    default Optional<HomeFiles> homes() {
        return Optional.empty();
    }

    /// Second copies of such homes, when they can lie with it.
    default Optional<ReplicaFiles> replicas() {
        return Optional.empty();
    }

    /// The directory of a user's files, where that is one of this machine; made with their first workload.
    default Optional<Path> home(Owner user) {
        return Optional.empty();
    }

    /// Returns when a user's home answers, which may take as long as a disk needs to wake; made where it is missing. No
    /// part of a start.
    /// @throws LaunchException when it doesn't, with the next step
    default void awaitHome(Owner user) throws LaunchException, InterruptedException {}

    /// Paths of users' files that don't answer, because their disk or file server hangs.
    default List<String> hungFiles() throws IOException {
        return List.of();
    }

    /// What it can tell and do of workloads that serve each connection by a process of its own.
    default Optional<Forks> forks() {
        return Optional.empty();
    }

    /// Its workloads run already, or come by themselves: it only finds them.
    default boolean attaches() {
        return false;
    }

    /// Whether this app's sessions are its. Of several launchers the first that says so.
    default boolean takes(App app) {
        return app.attachment().isPresent() == attaches() && !app.isContained();
    }

    /// Why an app it takes can't be started now, with the next step; empty when it can. May block for a moment.
    default Optional<String> obstacle(App app) {
        return Optional.empty();
    }

    /// Begins the text of a 503 that tells who is silent at the end of a way that `reach` gave.
    String SILENT_SERVER = "RStudio Server doesn't answer at ";

    /// Where this program reaches a server that runs already.
    /// @param server as its app names it
    default Endpoint reach(Endpoint server) {
        return server;
    }

    /// Names what new sessions of an app are started from, where that may change while its settings stay the same: the
    /// image that a tag means now. Sessions that wait for users with another one are out of date.
    default Optional<String> edition(App app) {
        return Optional.empty();
    }

    /// Fetches what an app's sessions are started from, where that isn't here yet. May take minutes; no part of a
    /// start.
    /// @throws LaunchException as `launch`
    default void prepare(App app, Fetched told) throws LaunchException, InterruptedException {}

    interface Fetched {
        /// @param percent never falling; not said at all when there is nothing to fetch
        void say(int percent) throws InterruptedException;
    }

    /// Starts it detached. Returns as soon as it has a handle; doesn't wait until it answers.
    /// @throws LaunchException with a sentence for the user and the next step for the administrator
    Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException;

    /// Where a session has its own things: `tmp/` and the files of its spec. Made by `launch`; belongs to the
    /// launcher, so nobody else writes there. Goes into `KindDriver.Site.baseDirectory`.
    Path directory(SessionId id);

    /// Puts another text into a file of its spec. Whoever reads it sees the one or the other, never a part.
    /// @throws IOException also when it was launched without such a file
    default void replaceFile(SessionId id, String name, String text) throws IOException {
        throw new IOException("the " + name() + " launcher does not store files for its sessions");
    }

    /// Its standard output and error, appended. The agent may read and truncate it; the session's user may not.
    Path log(SessionId id);

    /// A session that has this startup file runs in a working copy.
    String WORKING_COPY_SCRIPT = "copy.pl";

    /// The file in which `clean` leaves what the session wrote to its working copy, in the format of `collect.pl`. The
    /// agent may read and truncate the file.
    default Optional<Path> writtenFiles(SessionId id) {
        return Optional.empty();
    }

    /// It answers: from now on it runs at full priority. Starts are niced where the machine allows to take that back.
    default void settled(Handle handle) throws IOException {}

    /// What keeps one user's sessions from another's here, as a sentence for people.
    String isolation();

    /// Never trusts a pid alone: pid, start time and boot id must all agree; a zombie counts as dead.
    Life look(Handle handle);

    /// Everything of ours that runs here, whether or not anybody remembers it.
    List<Found> scan() throws IOException;

    /// Sends a signal to the whole workload, after checking its identity at the last moment. Gone already: no error.
    void signal(Handle handle, Signal signal) throws IOException;

    /// Of its main process, for people to see; empty when it is none of this node.
    default OptionalLong pid(Handle handle) {
        return OptionalLong.empty();
    }

    /// CPU time and memory of the whole process tree.
    Usage usage(Handle handle) throws IOException;

    /// What its files say of its use, for workloads that keep such files.
    default Optional<Activity> activity(Handle handle) throws IOException {
        return Optional.empty();
    }

    /// @param working it computes, though nobody may be there
    /// @param saving  it writes down what it holds, to end after that
    /// @param lastUse by its user, as far as it knows
    /// @param project the directory of what is being worked on, for people
    record Activity(boolean working, boolean saving, Optional<Instant> lastUse, Optional<String> project) {}

    /// What its users have begun themselves in the server it attaches to: no sessions of ours. At most
    /// `GUESTS_MOST`, and what is left out is as if it weren't there.
    default List<Guest> guests() throws IOException {
        return List.of();
    }

    int GUESTS_MOST = 200;

    /// @param key     tells it from all others
    /// @param account of the machine, whose it is
    /// @param since   to about a second
    record Guest(String key, String account, Instant since, Usage usage, Optional<Activity> activity) {}

    /// Who listens on a port of loopback, as far as a workload is concerned.
    enum Listener {
        NOBODY,
        WORKLOAD,
        STRANGER
    }

    /// Whose the socket is that listens on this port of loopback: a stranger may have taken the port before the
    /// workload did, and would be sent its users' requests. Fails closed: to a launcher that can't tell,
    /// everybody is a stranger.
    default Listener listener(Handle handle, Endpoint.Tcp endpoint) throws IOException {
        return Listener.STRANGER;
    }

    /// Removes what an ended workload left behind: sockets, temporary files, processes that escaped its group. Keeps
    /// its log.
    void clean(SessionId id, Handle handle) throws IOException;

    /// Removes everything of an ended session, its log too.
    void forget(SessionId id) throws IOException;

    /// Leaves workloads running.
    @Override
    void close();

    enum Signal {
        INT,
        TERM,
        /// for those to whom they mean something; of others they are the end
        USR1,
        USR2,
        KILL
    }

    /// @param cpuNanos  used since its start, never falling
    /// @param pssBytes  proportional set size
    record Usage(long cpuNanos, long pssBytes, int processes) {}

    record Found(SessionId id, Handle handle) {}

    sealed interface Life {
        record Alive() implements Life {}

        /// Nothing of it runs, and the next request brings it back: a suspended R, or one that nobody has used yet.
        record Resting() implements Life {}

        /// @param status exit code, or 128 + signal
        record Exited(int status) implements Life {}

        /// gone without a word: killed with its shim, or the machine restarted
        record Vanished() implements Life {}
    }
}
