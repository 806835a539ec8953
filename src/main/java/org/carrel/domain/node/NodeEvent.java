package org.carrel.domain.node;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// What can happen to a node. Reports about a session that has moved on since are harmless.
public sealed interface NodeEvent {
    /// @param app   as it is now; a session that waits in the queue starts as this, whatever the catalogue says then
    /// @param fresh the id a new session would get
    /// @param once  names this request: the same one again finds the session it was granted
    /// @param warm  what a warm session must have loaded to be claimed; empty: a new one is begun in any case
    /// @param shared with `warm`: its user gets a seat, and this is the id that a new shared session would get
    /// @param account of the key's owner, if the owner is a user
    record Begin(
            SessionKey key,
            App app,
            SessionId fresh,
            String once,
            Optional<String> warm,
            Optional<SessionId> shared,
            Optional<AccountId> account)
            implements NodeEvent {
        public Begin(
                SessionKey key,
                App app,
                SessionId fresh,
                String once,
                Optional<String> warm,
                Optional<SessionId> shared) {
            this(key, app, fresh, once, warm, shared, Optional.empty());
        }

        public Begin(SessionKey key, App app, SessionId fresh, String once, Optional<String> warm) {
            this(key, app, fresh, once, warm, Optional.empty());
        }

        public Begin(SessionKey key, App app, SessionId fresh, String once) {
            this(key, app, fresh, once, Optional.empty());
        }
    }

    /// A look before a reservation: who holds the key, is there room? It is queued with it, too.
    /// @param asker  names the placement that asks
    /// @param token   from now on no earlier one reserves this key here
    /// @param waited how long its user has waited; empty while not in the queue
    /// @param again  when in the queue: it asks again within this, at most 10 s
    record Ask(
            SessionKey key,
            Resources demand,
            String once,
            String asker,
            FencingToken token,
            Optional<Duration> waited,
            Duration again)
            implements NodeEvent {}

    /// A begin from another node, after an `Ask`.
    /// @param token   as in the `Ask`
    /// @param epoch  as in its `SettingsReport`
    /// @param waited how long its user has waited
    record Reserve(Begin begin, FencingToken token, long epoch, Duration waited) implements NodeEvent {}

    /// This request wants no room here any more: it leaves the queue.
    record Withdraw(SessionKey key, String once, Extent extent, End because) implements NodeEvent {}

    /// What else a withdrawal does.
    enum Extent {
        /// nothing: the request may come back
        LINE,
        /// its key has its session: no other request of that key wants room here either
        SERVED,
        /// the request begins nothing here any more; what it has begun is stopped, unless it is ready
        UNREADY,
        /// the same, and ready or not: its user has called it off
        ALL;

        boolean callsOff() {
            return this == UNREADY || this == ALL;
        }
    }

    /// The image it is to start from is on its way.
    /// @param percent empty when it is there: its start begins now
    record Fetching(SessionId id, OptionalInt percent) implements NodeEvent {}

    /// Its user's files are slow to answer, or answer now: meanwhile it holds no place at the gate.
    record AwaitsFiles(SessionId id, boolean still) implements NodeEvent {}

    /// The launcher has a handle.
    record Launched(SessionId id, Workload workload) implements NodeEvent {}

    /// Nothing runs and nothing will.
    record NotLaunched(SessionId id, End why) implements NodeEvent {}

    /// The probe succeeded.
    record Answered(SessionId id) implements NodeEvent {}

    /// The probe gave up; the workload may still run.
    record NeverAnswered(SessionId id, End why) implements NodeEvent {}

    /// The workload is no more.
    /// @param how what the session has ended of, unless it was being stopped: then that was the reason
    record Gone(SessionId id, End how) implements NodeEvent {}

    record Stop(SessionId id, End because) implements NodeEvent {}

    /// A warm session is to end, unless a user has claimed it meanwhile.
    record Retire(SessionId id, End because) implements NodeEvent {}

    /// Who works on this machine beside its sessions, as it was just measured.
    record Measured(Guests guests) implements NodeEvent {}

    /// "Keep it running."
    record Extend(SessionId id, Owner by) implements NodeEvent {}

    /// Somebody wants to change who may use a session.
    /// @param account the account of `by`
    record Share(SessionId id, UserId by, Optional<AccountId> account, SharingChange change) implements NodeEvent {}

    /// These participants of a session have a page open.
    record Present(SessionId id, Set<UserId> participants) implements NodeEvent {}

    /// No new sessions, or new ones again.
    record Drain(boolean on) implements NodeEvent {}

    /// Time has passed.
    record Tick() implements NodeEvent {}
}
