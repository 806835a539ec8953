package org.carrel.domain.node;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// An input to a node's state machine. Late events about a session that has since changed state are harmless.
public sealed interface NodeEvent {
    /// A request to start a session.
    /// @param app the app's current definition. A queued session starts with this definition even if the catalog
    ///     changes
    /// @param newId the ID to use if a new session is created
    /// @param requestId the idempotency key. A repeated request gets the session that was already granted
    /// @param warm identifies the app's current version. The user can get a warm session only if it loaded this
    ///     version. If empty, a new session is always started
    /// @param shared the ID to use if a new shared session is created. If both `shared` and `warm` are present, the
    ///     user gets a seat in a shared session
    /// @param account the account of the session's owner, if the owner is a user
    record Start(
            SessionKey key,
            App app,
            SessionId newId,
            String requestId,
            Optional<String> warm,
            Optional<SessionId> shared,
            Optional<AccountId> account,
            Purpose purpose)
            implements NodeEvent {
        public Start(
                SessionKey key,
                App app,
                SessionId newId,
                String requestId,
                Optional<String> warm,
                Optional<SessionId> shared) {
            this(key, app, newId, requestId, warm, shared, Optional.empty(), Purpose.of(key));
        }

        public Start(SessionKey key, App app, SessionId newId, String requestId, Optional<String> warm) {
            this(key, app, newId, requestId, warm, Optional.empty());
        }

        public Start(SessionKey key, App app, SessionId newId, String requestId) {
            this(key, app, newId, requestId, Optional.empty());
        }
    }

    /// Asks a node whether it already has a session for the key, and whether a new session would fit. A query
    /// precedes each reservation. It can also add the start request to the node's queue.
    /// @param requester the ID of the placement that sends the query
    /// @param token the fencing token. After this query, the node rejects earlier tokens for the key
    /// @param waited how long the user has waited, or empty if the request is not queued
    /// @param retryInterval the time within which a queued request will query again, at most 10 seconds
    record Query(
            SessionKey key,
            Resources demand,
            String requestId,
            String requester,
            FencingToken token,
            Optional<Duration> waited,
            Duration retryInterval,
            boolean isEarlyStart)
            implements NodeEvent {
        public Query(
                SessionKey key,
                Resources demand,
                String requestId,
                String requester,
                FencingToken token,
                Optional<Duration> waited,
                Duration retryInterval) {
            this(key, demand, requestId, requester, token, waited, retryInterval, false);
        }

        /// Returns this query for a session that a course requests. Such a request never joins the queue.
        public Query forEarlyStart() {
            return new Query(key, demand, requestId, requester, token, Optional.empty(), retryInterval, true);
        }

        public Query withDemand(Resources other) {
            return new Query(key, other, requestId, requester, token, waited, retryInterval, isEarlyStart);
        }
    }

    /// A start request from another node, which follows an earlier `Query`.
    /// @param token the token that was sent in the query
    /// @param epoch the epoch from the node's response to the query
    /// @param waited how long the user has waited
    record Reserve(Start start, FencingToken token, long epoch, Duration waited) implements NodeEvent {}

    /// Removes a request from this node's queue.
    record Withdraw(SessionKey key, String requestId, Extent extent, End reason) implements NodeEvent {}

    /// Specifies what a withdrawal does besides removing the request from the queue.
    enum Extent {
        /// The request only leaves the queue and may be repeated.
        LINE,
        /// The requested session now exists, so all requests with the same session key leave the queue.
        SERVED,
        /// The request is canceled. If its session is not ready yet, that session is stopped.
        UNREADY,
        /// The user canceled the request. Its session is stopped even if that session is already ready.
        ALL;

        boolean cancelsRequest() {
            return this == UNREADY || this == ALL;
        }
    }

    /// The session's container image is being downloaded.
    /// @param percent the progress, or empty if the download is complete and the session is now starting
    record Fetching(SessionId id, OptionalInt percent) implements NodeEvent {}

    /// Reports whether the session is waiting for access to the user's files. A waiting session does not count
    /// toward the limit on concurrent session starts.
    record AwaitsFiles(SessionId id, boolean waiting) implements NodeEvent {}

    /// Reports whether the session waits for an engine, such as Kubernetes or Slurm, to run it.
    /// @param status why the session waits, or empty if the workload now runs
    record Queued(SessionId id, Optional<QueueStatus> status) implements NodeEvent {}

    /// Reports whether requests can reach a workload on an engine. A disconnected workload gets no new users.
    record Connected(SessionId id, boolean isConnected) implements NodeEvent {}

    /// The launcher started the workload and has a handle for it.
    record Launched(SessionId id, Workload workload) implements NodeEvent {}

    /// The launch failed and left no running process.
    record LaunchFailed(SessionId id, End reason) implements NodeEvent {}

    record ProbeSucceeded(SessionId id) implements NodeEvent {}

    /// The readiness probe failed permanently. The workload may still be running.
    record ProbeFailed(SessionId id, End reason) implements NodeEvent {}

    /// The workload has exited.
    /// @param cause the cause of the exit. If the session was being stopped, the reason for the stop is used
    ///     instead
    record Gone(SessionId id, End cause) implements NodeEvent {}

    record Stop(SessionId id, End reason) implements NodeEvent {}

    /// The first request has arrived for a session that a course started early.
    record Opened(SessionId id) implements NodeEvent {}

    /// Supplies the app of a job that was adopted in the start queue.
    record Resumed(SessionId id, App app) implements NodeEvent {}

    /// Stops a warm or unopened session, unless a user has claimed it in the meantime.
    record Retire(SessionId id, End reason) implements NodeEvent {
        /// A request to stop a session for this reason only retires it, because the sender's view may be outdated.
        public static final End EVICTED =
                new End.Stopped(Message.of("end.evicted", "stopped by this node: a user needed its room"));
    }

    /// Reports the latest resource usage of the users who work on this node without going through Carrel.
    record GuestsMeasured(Guests guests) implements NodeEvent {}

    /// See [BackgroundPlan#chargeBytes].
    record BackgroundMeasured(long chargeBytes) implements NodeEvent {}

    /// Reports what the sessions use. From the first of these events on, the node admits sessions by their use.
    /// @param charges the charges of the sessions that could be measured
    record UseMeasured(Map<SessionId, Resources> charges, Overcommit overcommit) implements NodeEvent {
        public UseMeasured {
            charges = Map.copyOf(charges);
        }
    }

    /// The owner asked to keep the session running.
    record Extend(SessionId id, Owner by) implements NodeEvent {}

    /// A request to change who may use a session.
    /// @param account the account of `by`
    record Share(SessionId id, UserId by, Optional<AccountId> account, SharingChange change) implements NodeEvent {}

    /// Reports which participants of a session have a page open.
    record Present(SessionId id, Set<UserId> participants) implements NodeEvent {}

    /// Reports that the kernel has killed one of a session's processes.
    record OutOfMemory(SessionId id, MemoryKill kill) implements NodeEvent {}

    /// Reports that a session has fallen asleep, or that the details of its sleep have changed.
    record Asleep(SessionId id, Sleep sleep) implements NodeEvent {}

    /// Reports that a sleeping session is in use again. A session wakes even if the node is full or draining.
    record Awake(SessionId id) implements NodeEvent {}

    /// Starts or stops draining the node.
    record Drain(boolean on) implements NodeEvent {}

    /// Time has passed.
    record Tick() implements NodeEvent {}
}
