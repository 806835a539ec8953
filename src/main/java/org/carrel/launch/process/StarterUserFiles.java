package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;

/// Users' files in the hands of the privileged starter.
record StarterUserFiles(StarterConnection starter) implements UserFiles {
    @Override
    public void awaitHome(HomeRequest request) throws LaunchException, InterruptedException {
        try {
            switch (starter.exchange(new Ask.AwaitHome(request))) {
                case Told.Done() -> {}
                case Told.Refused(var sentence) -> throw new LaunchException(sentence);
                case Told other -> throw StarterConnection.unasked(other);
            }
        } catch (InterruptedIOException e) {
            throw new InterruptedException(e.getMessage());
        } catch (IOException e) {
            throw new LaunchException(
                    "could not access the files of the user " + request.user() + ": " + e.getMessage(), e);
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
    public void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to) throws IOException {
        StarterConnection.done(bothWays(new Ask.ServeCopy(copy, user), from, to));
    }

    @Override
    public void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException {
        StarterConnection.done(bothWays(new Ask.ReceiveReplica(user, label, bytesPerSecond), from, to));
    }

    @Override
    public Optional<String> receiveBeside(
            Owner user, String folder, long bytesPerSecond, InputStream from, OutputStream to) throws IOException {
        return folder(bothWays(new Ask.ReceiveBeside(user, folder, bytesPerSecond), from, to));
    }

    @Override
    public void restore(Owner user) throws IOException {
        starter.run(new Ask.RestoreReplica(user));
    }

    @Override
    public void prune(Owner user, boolean isObsolete, Instant now) throws IOException {
        starter.run(new Ask.PruneReplica(user, isObsolete, now));
    }

    @Override
    public List<StoredCopy> all() throws IOException {
        return copies(starter.exchange(new Ask.Copies()));
    }

    @Override
    public StoredCopy find(Owner user, StoredCopy.Kind kind) throws IOException {
        return copies(starter.exchange(new Ask.FindCopy(user, kind))).getFirst();
    }

    @Override
    public boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        return changed(starter.exchange(new Ask.Relabel(copy, label)));
    }

    @Override
    public boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        return changed(starter.exchange(new Ask.Hold(copy, isAccountGone)));
    }

    @Override
    public Optional<String> bringBack(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException {
        return folder(starter.exchange(new Ask.BringBack(held, user, account, folder)));
    }

    private static List<StoredCopy> copies(Told told) throws IOException {
        if (told instanceof Told.FoundCopies(var all)) return all;
        throw StarterConnection.unasked(told);
    }

    private static boolean changed(Told told) throws IOException {
        if (told instanceof Told.Changed(var isChanged)) return isChanged;
        throw StarterConnection.unasked(told);
    }

    private static Optional<String> folder(Told told) throws IOException {
        if (told instanceof Told.Folder(var name)) return name;
        throw StarterConnection.unasked(told);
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
