package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.domain.home.HomeContents;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.ChunkedBytes;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.protocol.UserFiles;
import org.carrel.launch.root.files.RsyncReplicas;
import org.carrel.launch.storage.FileWorkers;

/// Accesses users' files through the privileged starter.
record StarterUserFiles(StarterConnection starter) implements UserFiles {
    @Override
    public void awaitHome(HomeRequest request) throws LaunchException, InterruptedException {
        String failure = "could not access the files of the user " + request.user();
        starter.launchStep(new Request.AwaitHome(request), Response.Done.class, failure);
    }

    @Override
    public List<String> hungFiles() throws IOException {
        // The starter does not go to sleep during a file operation.
        if (starter.state().isAsleep()) return List.of();
        return starter.ask(new Request.HungFiles(), Response.HungFiles.class).all();
    }

    @Override
    public Optional<Alert> storageProblem() throws IOException {
        // The starter goes to sleep only after it has listed the homes and found no problem.
        if (starter.state().isAsleep()) return Optional.empty();
        return starter.ask(new Request.StorageProblem(), Response.StorageProblem.class)
                .problem();
    }

    @Override
    public void pack(Owner user, OutputStream to) throws IOException {
        StarterConnection.requireDone(pack(new Request.Pack(user, false), to));
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException {
        Response response = pack(new Request.Pack(user, true), to);
        return StarterConnection.expect(response, Response.Packed.class).unreadable();
    }

    @Override
    public List<Owner> present() throws IOException {
        return starter.ask(new Request.Homes(), Response.FoundHomes.class).all();
    }

    private Response pack(Request.Pack request, OutputStream to) throws IOException {
        return starter.exchange(request, (channel, watchdog) -> {
            ChunkedBytes.read(channel, watchdog, to);
            return StarterConnection.readResponse(channel);
        });
    }

    @Override
    public void unpack(Owner user, InputStream from) throws IOException {
        StarterConnection.requireDone(starter.exchange(new Request.Unpack(user), (channel, watchdog) -> {
            StarterConnection.readResponse(channel);
            try {
                ChunkedBytes.write(channel, watchdog, from);
            } catch (ChunkedBytes.SourceFailed failed) {
                throw failed.failure;
            } catch (IOException aborted) {
                // The starter sent the reason before it closed the connection.
                StarterConnection.readResponse(channel);
                throw aborted;
            }
            return StarterConnection.readResponse(channel);
        }));
    }

    @Override
    public void setAside(Owner user, boolean isRedundant) throws IOException {
        starter.run(new Request.SetAside(user, isRedundant));
    }

    @Override
    public boolean runWorker(FileWorkers.Spec spec, InputStream from, OutputStream to) throws IOException {
        return StarterConnection.expect(exchangeStreams(new Request.RunWorker(spec), from, to), Response.Changed.class)
                .isChanged();
    }

    @Override
    public Optional<String> transferProblem() {
        return RsyncReplicas.installationProblem();
    }

    @Override
    public void serve(StoredCopy copy, Owner user, InputStream from, OutputStream to) throws IOException {
        StarterConnection.requireDone(exchangeStreams(new Request.ServeCopy(copy, user), from, to));
    }

    @Override
    public void receive(Owner user, HomeLabel label, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException {
        StarterConnection.requireDone(
                exchangeStreams(new Request.ReceiveReplica(user, label, bytesPerSecond), from, to));
    }

    @Override
    public Optional<String> receiveIntoFolder(
            Owner user, String folder, boolean isHandOver, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException {
        return folder(exchangeStreams(new Request.ReceiveBeside(user, folder, isHandOver, bytesPerSecond), from, to));
    }

    @Override
    public void restore(Owner user) throws IOException {
        starter.run(new Request.RestoreReplica(user));
    }

    @Override
    public String fingerprint(Owner user, Duration minAge) throws IOException {
        return starter.ask(new Request.FingerprintHome(user, minAge), Response.Fingerprint.class)
                .text();
    }

    @Override
    public HomeContents inspect(Owner user) throws IOException {
        return starter.ask(new Request.InspectHome(user), Response.Inspected.class)
                .contents();
    }

    @Override
    public void receiveWhole(Owner user, HomeLabel label, InputStream from, OutputStream to) throws IOException {
        StarterConnection.requireDone(exchangeStreams(new Request.ReceiveHome(user, label), from, to));
    }

    @Override
    public void demote(Owner user, HomeLabel label) throws IOException {
        starter.run(new Request.DemoteHome(user, label));
    }

    @Override
    public void flush(Owner user) throws IOException {
        starter.run(new Request.FlushHome(user));
    }

    @Override
    public void prune(Owner user, boolean isObsolete, Instant now) throws IOException {
        starter.run(new Request.PruneReplica(user, isObsolete, now));
    }

    @Override
    public boolean unshareSnapshots(Owner user) throws IOException {
        return starter.ask(new Request.UnshareSnapshots(user), Response.Changed.class)
                .isChanged();
    }

    @Override
    public void limitSnapshots(Owner user, long maxBytes, Instant now) throws IOException {
        starter.run(new Request.LimitSnapshots(user, maxBytes, now));
    }

    @Override
    public List<StoredCopy> all() throws IOException {
        Optional<List<StoredCopy>> known = starter.state().homesWhileAsleep().flatMap(HomesListing::ifCurrent);
        if (known.isPresent()) return known.get();
        return starter.ask(new Request.Copies(), Response.FoundCopies.class).all();
    }

    @Override
    public StoredCopy find(Owner user, StoredCopy.Kind kind) throws IOException {
        return starter.ask(new Request.FindCopy(user, kind), Response.FoundCopies.class)
                .all()
                .getFirst();
    }

    @Override
    public boolean relabel(StoredCopy copy, HomeLabel label) throws IOException {
        return starter.ask(new Request.Relabel(copy, label), Response.Changed.class)
                .isChanged();
    }

    @Override
    public List<StoredCopy> formerCopies() throws IOException {
        return starter.ask(new Request.FormerCopies(), Response.FoundCopies.class)
                .all();
    }

    @Override
    public void erase(StoredCopy former) throws IOException {
        starter.run(new Request.Erase(former));
    }

    @Override
    public boolean hold(StoredCopy copy, boolean isAccountGone) throws IOException {
        return starter.ask(new Request.Hold(copy, isAccountGone), Response.Changed.class)
                .isChanged();
    }

    @Override
    public Optional<String> returnToUser(StoredCopy held, Owner user, AccountId account, String folder)
            throws IOException {
        return folder(starter.exchange(new Request.BringBack(held, user, account, folder)));
    }

    private static Optional<String> folder(Response response) throws IOException {
        return StarterConnection.expect(response, Response.Folder.class).name();
    }

    private Response exchangeStreams(Request request, InputStream from, OutputStream to) throws IOException {
        return starter.exchange(request, (channel, watchdog) -> {
            Thread.ofVirtual().name("starter-feed").start(() -> {
                try {
                    ChunkedBytes.write(channel, watchdog, from);
                } catch (IOException over) {
                    // The starter has ended the transfer, and its response gives the reason.
                }
            });
            ChunkedBytes.read(channel, watchdog, to);
            to.close();
            return StarterConnection.readResponse(channel);
        });
    }
}
