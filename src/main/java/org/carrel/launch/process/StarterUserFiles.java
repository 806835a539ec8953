package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;

/// Users' files in the hands of the privileged starter.
record StarterUserFiles(StarterConnection starter) implements UserFiles {
    @Override
    public void awaitHome(Owner user) throws LaunchException, InterruptedException {
        try {
            switch (starter.exchange(new Ask.AwaitHome(user))) {
                case Told.Done() -> {}
                case Told.Refused(var sentence) -> throw new LaunchException(sentence);
                case Told other -> throw StarterConnection.unasked(other);
            }
        } catch (InterruptedIOException e) {
            throw new InterruptedException(e.getMessage());
        } catch (IOException e) {
            throw new LaunchException("could not access the files of the user " + user + ": " + e.getMessage(), e);
        }
    }

    @Override
    public List<String> hungFiles() throws IOException {
        Told told = starter.exchange(new Ask.HungFiles());
        if (told instanceof Told.HungFiles(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    @Override
    public void pack(Owner user, OutputStream to) throws IOException {
        StarterConnection.done(pack(new Ask.Pack(user, false), to));
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException {
        Told told = pack(new Ask.Pack(user, true), to);
        if (told instanceof Told.Packed(var unreadable)) return unreadable;
        throw StarterConnection.unasked(told);
    }

    @Override
    public List<Owner> present() throws IOException {
        Told told = starter.exchange(new Ask.Homes());
        if (told instanceof Told.FoundHomes(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    private Told pack(Ask.Pack what, OutputStream to) throws IOException {
        return starter.exchange(what, (channel, patience) -> {
            ChunkedBytes.read(channel, patience, to);
            return StarterConnection.told(channel);
        });
    }

    @Override
    public void unpack(Owner user, InputStream from) throws IOException {
        StarterConnection.done(starter.exchange(new Ask.Unpack(user), (channel, patience) -> {
            StarterConnection.told(channel);
            try {
                ChunkedBytes.write(channel, patience, from);
            } catch (ChunkedBytes.SourceFailed failed) {
                throw failed.why;
            } catch (IOException brokenOff) {
                // the starter has said why, before it hung up
                StarterConnection.told(channel);
                throw brokenOff;
            }
            return StarterConnection.told(channel);
        }));
    }

    @Override
    public void setAside(Owner user) throws IOException {
        starter.run(new Ask.SetAside(user));
    }

    @Override
    public Optional<String> obstacle() {
        return RsyncReplicas.missing();
    }

    @Override
    public void serve(Owner user, InputStream from, OutputStream to) throws IOException {
        StarterConnection.done(bothWays(new Ask.ServeHome(user), from, to));
    }

    @Override
    public String receive(Owner user, long bytesPerSecond, InputStream from, OutputStream to) throws IOException {
        Told told = bothWays(new Ask.ReceiveReplica(user, "", bytesPerSecond), from, to);
        if (told instanceof Told.Received(var _, var missing)) return missing;
        throw StarterConnection.unasked(told);
    }

    @Override
    public boolean receiveBeside(Owner user, String directory, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException {
        Told told = bothWays(new Ask.ReceiveReplica(user, directory, bytesPerSecond), from, to);
        if (told instanceof Told.Received(var isAnything, var _)) return isAnything;
        throw StarterConnection.unasked(told);
    }

    @Override
    public void restore(Owner user) throws IOException {
        starter.run(new Ask.RestoreReplica(user));
    }

    @Override
    public void discard(Owner user) throws IOException {
        starter.run(new Ask.DiscardReplica(user));
    }

    private Told bothWays(Ask ask, InputStream from, OutputStream to) throws IOException {
        return starter.exchange(ask, (channel, patience) -> {
            Thread.ofVirtual().name("starter-feed").start(() -> {
                try {
                    ChunkedBytes.write(channel, patience, from);
                } catch (IOException over) {
                    // the starter has ended it, and says why
                }
            });
            ChunkedBytes.read(channel, patience, to);
            to.close();
            return StarterConnection.told(channel);
        });
    }
}
