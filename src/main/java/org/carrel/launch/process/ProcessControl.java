package org.carrel.launch.process;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Boxes;
import org.carrel.launch.Forks;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.Launcher.Usage;

/// What touches processes and the files of sessions: at once in this program (`LocalProcessControl`), or through
/// the privileged starter (`StarterClient`). Contract test: `HandsContract`.
interface ProcessControl extends AutoCloseable {
    Identity start(Job job) throws LaunchException, InterruptedException;

    /// As `Boxes.make`.
    Boxes.Box furnish(SessionId id, HomeRequest home, Map<String, String> files)
            throws LaunchException, InterruptedException;

    /// As `Boxes.replaceFile`.
    void replaceFile(SessionId id, String name, String text) throws IOException;

    /// As `Boxes.empty`.
    void empty(SessionId id) throws IOException;

    /// As `Boxes.engine`.
    SocketChannel engine() throws IOException;

    void signal(Identity identity, Signal signal) throws IOException;

    void settle(Identity identity) throws IOException;

    /// At most half a second old.
    Usage usage(Identity identity) throws IOException;

    /// At most 10,000, leaders only.
    List<Identity> scan() throws IOException;

    void clean(Identity identity) throws IOException;

    void forget(SessionId id) throws IOException;

    /// Those of the machine's RStudio Server, whoever began them; at most `RSessions.MOST`.
    List<RSession> rsessions() throws IOException;

    /// The same ones, but for those whose directory has a name of more than `RSessions.PATH_BYTES_MOST`.
    List<RSession.At> whereabouts() throws IOException;

    /// @throws IOException when it is gone
    RSession.Use use(RSession session) throws IOException;

    /// After checking at the last moment that it is that very one. Gone already: no error.
    void signal(RSession session, Signal signal) throws IOException;

    /// The processes of a session that serve one connection each.
    List<Forks.Child> children(Identity identity) throws IOException;

    /// Those that serve this connection, with all they have begun; returns when they are gone, or after some seconds.
    void end(Identity identity, long connection) throws IOException;

    /// @param directories as in `Forks`
    void sweep(Identity identity, String directories) throws IOException;

    UserFiles userFiles();

    /// Every user's processes have a uid of their own.
    boolean apart();

    @Override
    void close();
}
