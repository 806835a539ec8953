package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.Loop;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.MachineRuns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one pool's `PoolState` state machine. A dedicated virtual thread processes events in order. Each effect runs on
/// its own thread and reports its result as a new event.
///
/// The controller stores nothing on disk. At startup, it rebuilds its state from the cloud provider's machine list and
/// from the agents on the machines.
final class PoolController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PoolController.class);
    /// The capacity of the event queue, which is more than enough for one response from every machine. If the queue
    /// is full, a response is dropped, and the controller repeats the request later.
    private static final int MAILBOX_CAPACITY = 10_000;
    /// The maximum number of concurrent calls to the cloud provider and to machines.
    private static final int MAX_CONCURRENT_CALLS = 32;
    private static final Duration USE_RECORD_INTERVAL = Duration.ofMinutes(1);

    /// @param rules the rules from the settings
    /// @param type the cloud provider's instance type
    /// @param agent executes commands for the pool's machines
    /// @param inherited the machines of the legacy pool service
    /// @param runs the usage ledger
    record Parts(
            PoolRules rules,
            String type,
            MachineEngine engine,
            MachineAgent agent,
            AdoptedMachines inherited,
            MachineActivity uses,
            MachineRuns runs,
            InstantSource time) {}

    /// @param rules the rules currently in effect
    /// @param machines the machines in the cloud provider's latest list
    /// @param isListed whether a list has been received
    record Snapshot(PoolRules rules, PoolState state, Map<SlotToken, Found> machines, boolean isListed) {}

    /// A user's pending request for a machine.
    private record PendingRequest(UserId user, CompletableFuture<Optional<SlotToken>> given) {}

    private final Parts parts;
    private final BlockingQueue<Runnable> mailbox = new ArrayBlockingQueue<>(MAILBOX_CAPACITY);
    private final Loop loop = Loop.continuous("pool-events", this::runNext);
    private final Semaphore calls = new Semaphore(MAX_CONCURRENT_CALLS);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger pendingTasks = new AtomicInteger();
    private final List<PendingRequest> pendingRequests = new ArrayList<>();
    private boolean isListing;
    private boolean isRestarting;
    private volatile Snapshot snapshot;
    private volatile Optional<String> listFailure = Optional.empty();

    PoolController(Parts parts, Collection<MachineRun> month) {
        this.parts = parts;
        Instant now = parts.time().instant();
        PoolState state = PoolState.initial(parts.rules(), now.getEpochSecond(), month);
        this.snapshot = new Snapshot(parts.rules(), state, Map.of(), false);
        loop.start();
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /// Returns the reason why the last attempt to list the machines failed, if it did.
    Optional<String> listFailure() {
        return listFailure;
    }

    /// Returns whether any event or call is still being processed.
    boolean isBusy() {
        return pendingTasks.get() > 0;
    }

    private void runNext() throws InterruptedException {
        Runnable next = mailbox.take();
        try {
            next.run();
        } finally {
            pendingTasks.decrementAndGet();
        }
    }

    private String name() {
        return parts.rules().name();
    }

    // ---- called from other threads

    private void post(Runnable task) {
        pendingTasks.incrementAndGet();
        if (mailbox.offer(task)) return;
        pendingTasks.decrementAndGet();
        log.warn("pool manager is overloaded pool={}", name());
    }

    void postEvent(PoolEvent event) {
        post(() -> on(event));
    }

    /// Refreshes the list of machines and processes timeouts. The controller has no timer, so call this method
    /// every few seconds.
    void tick() {
        post(() -> {
            list();
            if (parts.inherited().isDue())
                call(() -> runOrLog(() -> parts.inherited().refresh()));
            on(new PoolEvent.Tick());
            reportToLedger();
        });
    }

    /// @return a future that completes when the rules are in effect
    CompletableFuture<Boolean> applyRules(PoolRules rules) {
        CompletableFuture<Boolean> inForce = new CompletableFuture<>();
        post(() -> {
            if (!rules.equals(snapshot.rules())) {
                snapshot = new Snapshot(rules, snapshot.state(), snapshot.machines(), snapshot.isListed());
                on(new PoolEvent.RulesChanged(rules));
            }
            inForce.complete(true);
        });
        return inForce;
    }

    /// Requests a machine for the user.
    /// @return a future with the machine's token. A machine that was launched for this user counts as soon as the
    ///     cloud provider lists it. If no machine can be expected soon, the future completes with empty
    CompletableFuture<Optional<SlotToken>> requestMachine(UserId user) {
        CompletableFuture<Optional<SlotToken>> given = new CompletableFuture<>();
        post(() -> {
            pendingRequests.add(new PendingRequest(user, given));
            on(new PoolEvent.Requested(user));
        });
        return given;
    }

    // ---- called on the controller's own thread

    private void on(PoolEvent event) {
        Snapshot before = snapshot;
        PoolState.Step step = before.state().on(event, parts.time().instant());
        snapshot = new Snapshot(before.rules(), step.next(), before.machines(), before.isListed());
        for (PoolEffect effect : step.effects()) execute(effect);
        if (!states(before.state()).equals(states(step.next()))) reportToLedger();
        completeRequests(step.effects());
        step.next().outranked().ifPresent(this::restartWithEpoch);
    }

    private static List<SlotState> states(PoolState state) {
        return state.slots().stream().map(Slot::state).toList();
    }

    /// Reports the slots to the ledger, which counts the hours that machines spend booting, waiting and assigned.
    private void reportToLedger() {
        long hour = snapshot.rules().cost().hour();
        Instant now = parts.time().instant();
        parts.runs().recordSlots(name(), snapshot.state().observations(), parts.type(), hour, now);
    }

    /// Resets the pool's state and takes over the epoch of a newer pool manager. Machines obey only the highest
    /// epoch. With equal epochs, both managers can keep working.
    private void restartWithEpoch(long epoch) {
        if (isRestarting) return;
        isRestarting = true;
        log.info(
                "a newer pool manager has started for this pool; both" + " managers will keep running pool={} epoch={}",
                name(),
                epoch);
        runAsync(() -> {
            List<MachineRun> month = month();
            post(() -> {
                isRestarting = false;
                PoolState state = PoolState.initial(snapshot.rules(), epoch, month);
                snapshot = new Snapshot(snapshot.rules(), state, snapshot.machines(), false);
                list();
                for (PendingRequest request : List.copyOf(pendingRequests)) on(new PoolEvent.Requested(request.user()));
            });
        });
    }

    private List<MachineRun> month() {
        try {
            return parts.runs().endedThisMonth(name(), parts.time().instant());
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException unread) {
            log.warn(
                    "could not read the usage ledger, so this month's cost"
                            + " will be underestimated pool={} cause=\"{}\"",
                    name(),
                    unread.toString());
        }
        return List.of();
    }

    private void completeRequests(List<PoolEffect> effects) {
        for (PoolEffect effect : effects)
            if (effect instanceof PoolEffect.GrantAccess(var user, var token, var _))
                pendingRequests.removeIf(request ->
                        request.user().equals(user) && request.given().complete(Optional.of(token)));
        for (PendingRequest request : pendingRequests)
            launchedFor(request.user()).ifPresent(token -> request.given().complete(Optional.of(token)));
        pendingRequests.removeIf(request -> request.given().isDone()
                || !mayComeSoon(request.user()) && request.given().complete(Optional.empty()));
    }

    /// Returns the booting machine that was launched for the user. A machine without an agent belongs to one user
    /// for its whole life.
    private Optional<SlotToken> launchedFor(UserId user) {
        if (snapshot.rules().binding() != PoolRules.Binding.AT_LAUNCH) return Optional.empty();
        for (SlotState state : states(snapshot.state()))
            if (state instanceof SlotState.Booting booting
                    && booting.bound().equals(Optional.of(user))
                    && snapshot.machines().containsKey(booting.token())) return Optional.of(booting.token());
        return Optional.empty();
    }

    /// Returns whether the user may get a machine within moments. This is the case if a machine is being assigned
    /// to or launched for the user. It is also the case while some machine's owner is still unknown.
    private boolean mayComeSoon(UserId user) {
        return !snapshot.isListed()
                || snapshot.state().slots().stream().anyMatch(slot -> switch (slot.state()) {
                    case SlotState.Offered offered -> offered.to().equals(user);
                    case SlotState.Launching launching ->
                        launching.bound().filter(user::equals).isPresent();
                    case SlotState.Booting booting ->
                        booting.isOurs() && slot.notes().ready()
                                || booting.bound().filter(user::equals).isPresent();
                    default -> false;
                });
    }

    private void list() {
        if (isListing) return;
        isListing = true;
        Instant asked = parts.time().instant();
        call(() -> {
            try {
                List<Found> found = parts.engine().list();
                post(() -> onListed(found, asked));
            } catch (IOException | RuntimeException failed) {
                post(() -> {
                    isListing = false;
                    listFailure(Optional.of(String.valueOf(failed.getMessage())));
                });
            }
        });
    }

    /// Records the result of listing the machines, and logs when a failure starts, changes or ends.
    private void listFailure(Optional<String> now) {
        if (now.equals(listFailure)) return;
        listFailure = now;
        if (now.isPresent()) log.warn("could not list the pool's machines pool={} cause=\"{}\"", name(), now.get());
        else log.info("the pool's machines can be listed again pool={}", name());
    }

    private void onListed(List<Found> found, Instant asked) {
        isListing = false;
        listFailure(Optional.empty());
        Map<SlotToken, Found> machines = new HashMap<>();
        for (Found machine : found) machines.put(machine.machine().token(), machine);
        parts.uses().retainOnly(known(machines.keySet()));
        snapshot = new Snapshot(snapshot.rules(), snapshot.state(), Map.copyOf(machines), snapshot.isListed());
        on(new PoolEvent.Listed(found.stream().map(Found::machine).toList(), asked));
        if (!snapshot.isListed()) {
            // Resolve the requests that arrived before the first list.
            snapshot = new Snapshot(snapshot.rules(), snapshot.state(), snapshot.machines(), true);
            on(new PoolEvent.Tick());
        }
        machines.forEach(this::recordUse);
    }

    private Set<SlotToken> known(Set<SlotToken> own) {
        Set<SlotToken> all = new HashSet<>(own);
        for (Pools.Place place : parts.inherited().places())
            if (place.state() instanceof SlotState.Taken taken) all.add(taken.token());
        return all;
    }

    /// Stores a machine's time of last use at the cloud provider, so that the pool's next manager also knows that
    /// time.
    private void recordUse(SlotToken token, Found machine) {
        if (machine.agent().isPresent()) return;
        Optional<Instant> seen = parts.uses().last(token);
        boolean hasNewActivity = seen.filter(at -> machine.used()
                        .filter(noted -> !noted.plus(USE_RECORD_INTERVAL).isBefore(at))
                        .isEmpty())
                .isPresent();
        if (hasNewActivity) call(() -> runOrLog(() -> parts.engine().used(token, seen.orElseThrow())));
    }

    private void execute(PoolEffect effect) {
        MachineEngine engine = parts.engine();
        switch (effect) {
            case PoolEffect.Launch(var token, var bound, var decided) ->
                call(() -> {
                    postEvent(engine.launch(token, bound, decided));
                    // List the machines now, because a user is waiting for this machine's details.
                    if (bound.isPresent()) post(this::list);
                });
            case PoolEffect.Start(var token) -> call(() -> engine.start(token).ifPresent(this::postEvent));
            case PoolEffect.Terminate(var token, var reason) -> {
                log.info(
                        "machine terminated pool={} slot={} token={} reason=\"{}\"",
                        name(),
                        token.slot(),
                        token,
                        reason);
                call(() -> runOrLog(() -> engine.terminate(token)));
            }
            case PoolEffect.Tag(var token, var notes) ->
                call(() -> runOrLog(() -> engine.tag(token, notes, parts.time().instant())));
            case PoolEffect.SendOrder(var token, var epoch, var order) -> {
                Found machine = snapshot.machines().get(token);
                if (machine == null) postEvent(new PoolEvent.TimedOut(token));
                else call(() -> postEvent(parts.agent().send(machine, epoch, order)));
            }
            case PoolEffect.GrantAccess(var user, var token, var waited) ->
                log.info(
                        "machine assigned pool={} slot={} user={} waited_ms={} token={}",
                        name(),
                        token.slot(),
                        user,
                        waited.toMillis(),
                        token);
            case PoolEffect.RecordWait wait ->
                parts.runs().recordWait(name(), wait.user(), wait.since(), wait.until(), wait.given(), parts.type());
            case PoolEffect.RecordRun(var run) ->
                parts.runs()
                        .recordRun(run, parts.type(), snapshot.rules().cost().hour());
        }
    }

    private interface Call {
        void run() throws IOException;
    }

    /// Calls the cloud provider. A failure is only logged, because the controller repeats the call later.
    private void runOrLog(Call call) {
        try {
            call.run();
        } catch (IOException failed) {
            log.info(
                    "request to the cloud provider failed and will be retried pool={} cause=\"{}\"",
                    name(),
                    failed.getMessage());
        }
    }

    private void runAsync(Runnable task) {
        try {
            threads.submit(task);
        } catch (RejectedExecutionException closed) {
            // The controller is stopping. The next manager rebuilds the state from the cloud provider.
        }
    }

    private void call(Runnable call) {
        pendingTasks.incrementAndGet();
        runAsync(() -> {
            try {
                calls.acquire();
                try {
                    call.run();
                } finally {
                    calls.release();
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException broken) {
                log.error("pool request failed unexpectedly pool={}", name(), broken);
            } finally {
                pendingTasks.decrementAndGet();
            }
        });
    }

    @Override
    public void close() {
        loop.close();
        threads.shutdownNow();
        threads.close();
        pendingRequests.forEach(request -> request.given().cancel(false));
        parts.engine().close();
    }
}
