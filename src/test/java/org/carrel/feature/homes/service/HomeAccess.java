package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.http.Feed;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.model.MoveDecision;
import org.carrel.feature.homes.model.MoveLedger;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.model.StoredCopyDecision.Ownership;
import org.carrel.launch.storage.StoredCopies;

/// Gives the state simulator access to the parts of this package that need neither threads nor files.
public final class HomeAccess {
    private static final Views NO_SESSIONS = new Views() {
        @Override
        public View current() {
            return View.EMPTY;
        }

        @Override
        public Feed<View> follow() {
            throw new UnsupportedOperationException("a simulated node has no threads that could follow views");
        }
    };

    public final HomeRegistry registry;
    public final MoveLedger ledger = new MoveLedger();

    private final StoredCopies copies;
    private final LocalHomes homes;
    private final HomeReconciler caretaker;

    public interface Installation {
        void run() throws IOException;
    }

    public HomeAccess(NodeName me, ReplicatedStore store, Accounts accounts, StoredCopies copies, InstantSource clock)
            throws IOException {
        this.copies = copies;
        registry = new HomeRegistry(me, store, accounts);
        homes = new LocalHomes(registry, key -> Optional.of(key.owner()));
        caretaker = new HomeReconciler(
                new HomeReconciler.Parts(
                        me,
                        Optional.of(homes),
                        Optional.empty(),
                        accounts,
                        copies,
                        NO_SESSIONS,
                        clock,
                        HomeAdditions.UNWATCHED),
                Duration.ofDays(1));
    }

    /// Does everything except returning files to another node.
    public void runCaretaker() throws IOException, InterruptedException {
        caretaker.runRound();
    }

    public void startSession(UserId user) {
        homes.recordStart(HomeClusterFixture.notebook(user));
    }

    public void replaceDirectory(Owner user, Installation installation) throws IOException, InterruptedException {
        homes.replaceDirectory(user, copies, installation::run);
    }

    public void close(Owner user) throws InterruptedException {
        homes.close(user, Message.EMPTY);
    }

    public void reopen(Owner user) {
        homes.reopen(user);
    }

    public boolean isClosed(Owner user) {
        return homes.isChanging(user);
    }

    public Entry handOver(Owner user, Entry current, NodeName to) throws IOException {
        return registry.handOver(user, current, to);
    }

    public void recordMove(Owner user, Entry location, MoveReason reason) throws IOException {
        HomeService.Move move = new HomeService.Move(
                user, Optional.empty(), location.node(), HomeService.Move.State.DONE, 0, "", Instant.EPOCH);
        registry.history().record(move, reason, location.version(), 0, Optional.empty());
    }

    public Optional<MoveDecision.LastMove> lastMove(Owner user, NodeName home) {
        return registry.history().lastMove(user, home);
    }

    public Ownership ownershipOf(StoredCopy copy) {
        return registry.owners().of(copy.user(), copy.label().account());
    }

    public boolean owns(Owner user, HomeLabel label) {
        return registry.owners().owns(user, label);
    }

    public Optional<UserId> heirOf(StoredCopy held) {
        return registry.owners().recipientOf(held).map(UserId.class::cast);
    }
}
