package org.carrel.launch.process;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Boxes;
import org.carrel.launch.Forks;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.Launcher.Usage;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;

/// Hands of the privileged starter, asked over its socket. When the starter is gone, every question fails with what to
/// do; sessions go on.
final class StarterClient implements ProcessControl {
    private final StarterConnection starter;
    private final SharedLine measurements;
    private final StarterUserFiles userFiles;

    StarterClient(Path socket) {
        this.starter = new StarterConnection(socket);
        this.measurements = new SharedLine(starter, Duration.ofSeconds(1));
        this.userFiles = new StarterUserFiles(starter);
    }

    @Override
    public Identity start(Job job) throws LaunchException, InterruptedException {
        try {
            return switch (starter.exchange(new Ask.Start(job))) {
                case Told.Began(var identity) -> identity;
                case Told.Refused(var sentence) -> throw new LaunchException(sentence);
                case Told other -> throw StarterConnection.unasked(other);
            };
        } catch (InterruptedIOException e) {
            throw new InterruptedException(e.getMessage());
        } catch (IOException e) {
            throw new LaunchException("could not start the session's process: " + e.getMessage(), e);
        }
    }

    @Override
    public Boxes.Box furnish(SessionId id, HomeRequest home, Map<String, String> files)
            throws LaunchException, InterruptedException {
        try {
            return switch (starter.exchange(new Ask.Furnish(id, home, files))) {
                case Told.Furnished(var box) -> box;
                case Told.Refused(var sentence) -> throw new LaunchException(sentence);
                case Told other -> throw StarterConnection.unasked(other);
            };
        } catch (InterruptedIOException e) {
            throw new InterruptedException(e.getMessage());
        } catch (IOException e) {
            throw new LaunchException("could not create the session's directories: " + e.getMessage(), e);
        }
    }

    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        starter.run(new Ask.ReplaceFile(id, name, text));
    }

    @Override
    public void empty(SessionId id) throws IOException {
        starter.run(new Ask.Empty(id));
    }

    /// Through the starter, whose gate lets little pass.
    @Override
    public SocketChannel engine() throws IOException {
        SocketChannel channel = starter.connect();
        try {
            StarterWire.ask(channel, new Ask.Engine());
            return channel;
        } catch (IOException | RuntimeException gone) {
            channel.close();
            throw gone;
        }
    }

    @Override
    public void signal(Identity identity, Signal signal) throws IOException {
        starter.run(new Ask.Send(signal, identity));
    }

    @Override
    public void settle(Identity identity) throws IOException {
        starter.run(new Ask.Settle(identity));
    }

    @Override
    public Usage usage(Identity identity) throws IOException {
        Told told = measurements.exchange(new Ask.Measure(identity));
        if (told instanceof Told.Used(var usage)) return usage;
        throw StarterConnection.unasked(told);
    }

    @Override
    public List<Identity> scan() throws IOException {
        Told told = starter.exchange(new Ask.Scan());
        if (told instanceof Told.Found(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    @Override
    public void clean(Identity identity) throws IOException {
        starter.run(new Ask.Clean(identity));
    }

    @Override
    public void forget(SessionId id) throws IOException {
        starter.run(new Ask.Forget(id));
    }

    @Override
    public List<RSession> rsessions() throws IOException {
        Told told = starter.exchange(new Ask.RSessions());
        if (told instanceof Told.FoundR(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    @Override
    public List<RSession.At> whereabouts() throws IOException {
        Told told = starter.exchange(new Ask.Whereabouts());
        if (told instanceof Told.FoundAt(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    @Override
    public RSession.Use use(RSession session) throws IOException {
        Told told = starter.exchange(new Ask.MeasureR(session));
        if (told instanceof Told.UsedR(var use)) return use;
        throw StarterConnection.unasked(told);
    }

    @Override
    public void signal(RSession session, Signal signal) throws IOException {
        starter.run(new Ask.SendR(signal, session));
    }

    @Override
    public List<Forks.Child> children(Identity identity) throws IOException {
        Told told = starter.exchange(new Ask.Children(identity));
        if (told instanceof Told.FoundChildren(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    @Override
    public void end(Identity identity, long connection) throws IOException {
        starter.run(new Ask.EndChild(identity, connection));
    }

    @Override
    public void sweep(Identity identity, String directories) throws IOException {
        starter.run(new Ask.Sweep(identity, directories));
    }

    @Override
    public UserFiles userFiles() {
        return userFiles;
    }

    @Override
    public boolean apart() {
        return true;
    }

    @Override
    public void close() {
        starter.close();
    }
}
