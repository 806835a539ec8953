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
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolState;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.usage.api.MachineRuns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The shell around one pool's `PoolState`. Its own virtual thread takes one event after the other and decides; each
/// effect is carried out on a thread of its own, and what comes of it is an event again. It keeps nothing on disk: when
/// it begins, the engine's list and the agents inside the machines tell everything.
final class PoolController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PoolController.class);
    /// More than all slots' answers at once. What finds no place is lost, and asked for again.
    private static final int MAILBOX = 10_000;
    /// to the engine and to machines, at once
    private static final int CALLS = 32;
    private static final Duration USE_NOTED = Duration.ofMinutes(1);

    /// @param rules  as the settings say
    /// @param type   of its machines, as the engine calls it
    /// @param inside who answers for its machines
    /// @param inherited beside the pool's own
    /// @param runs   the ledger
    record Parts(
            PoolRules rules,
            String type,
            MachineEngine engine,
            MachineAgent inside,
            AdoptedMachines inherited,
            LastUses uses,
            MachineRuns runs,
            InstantSource time) {}

    /// @param rules    in force
    /// @param machines of the engine's last list
    /// @param isListed there was one
    record Sight(PoolRules rules, PoolState state, Map<SlotToken, Found> machines, boolean isListed) {}

    /// Somebody waits for what came of wanting a machine.
    private record Asker(UserId user, CompletableFuture<Optional<SlotToken>> given) {}

    private final Parts parts;
    private final BlockingQueue<Runnable> mailbox = new ArrayBlockingQueue<>(MAILBOX);
    private final Semaphore calls = new Semaphore(CALLS);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger underWay = new AtomicInteger();
    private final List<Asker> askers = new ArrayList<>();
    private boolean isListing;
    private boolean isBeginning;
    private volatile Sight sight;
    private volatile Optional<String> trouble = Optional.empty();

    PoolController(Parts parts, Collection<Run> month) {
        this.parts = parts;
        Instant now = parts.time().instant();
        PoolState state = PoolState.beginning(parts.rules(), now.getEpochSecond(), month);
        this.sight = new Sight(parts.rules(), state, Map.of(), false);
        threads.submit(this::run);
    }

    Sight sight() {
        return sight;
    }

    /// Why the engine's last list isn't a new one, for the administrator.
    Optional<String> trouble() {
        return trouble;
    }

    /// Whether something was told or asked that has had no effect yet.
    boolean isBusy() {
        return underWay.get() > 0;
    }

    private void run() {
        try {
            while (true) {
                Runnable next = mailbox.take();
                try {
                    next.run();
                } catch (RuntimeException broken) {
                    log.error("unexpected error in the pool manager pool={}", name(), broken);
                } finally {
                    underWay.decrementAndGet();
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private String name() {
        return parts.rules().name();
    }

    // ---- from other threads

    private void post(Runnable task) {
        underWay.incrementAndGet();
        if (mailbox.offer(task)) return;
        underWay.decrementAndGet();
        log.warn("pool manager is overloaded pool={}", name());
    }

    void tell(PoolEvent event) {
        post(() -> on(event));
    }

    /// To be called every few seconds: nothing happens by itself.
    void beat() {
        post(() -> {
            list();
            if (parts.inherited().isDue())
                call(() -> tried(() -> parts.inherited().look()));
            on(new PoolEvent.Tick());
            account();
        });
    }

    /// @return done when they are in force
    CompletableFuture<Boolean> rule(PoolRules rules) {
        CompletableFuture<Boolean> inForce = new CompletableFuture<>();
        post(() -> {
            if (!rules.equals(sight.rules())) {
                sight = new Sight(rules, sight.state(), sight.machines(), sight.isListed());
                on(new PoolEvent.Ruled(rules));
            }
            inForce.complete(true);
        });
        return inForce;
    }

    /// @return done with the token when the user's machine was given, or launched for this user and the engine has
    ///         said which it is; with nothing as soon as it is certain that it will take more than moments
    CompletableFuture<Optional<SlotToken>> want(UserId user) {
        CompletableFuture<Optional<SlotToken>> given = new CompletableFuture<>();
        post(() -> {
            askers.add(new Asker(user, given));
            on(new PoolEvent.Wanted(user));
        });
        return given;
    }

    // ---- on the manager's own thread

    private void on(PoolEvent event) {
        Sight before = sight;
        PoolState.Step step = before.state().on(event, parts.time().instant());
        sight = new Sight(before.rules(), step.next(), before.machines(), before.isListed());
        for (PoolEffect effect : step.effects()) carryOut(effect);
        if (!states(before.state()).equals(states(step.next()))) account();
        answer(step.effects());
        step.next().outranked().ifPresent(this::beginAgain);
    }

    private static List<SlotState> states(PoolState state) {
        return state.slots().stream().map(Slot::state).toList();
    }

    /// For the ledger, which counts the hours in which machines boot, wait and are somebody's.
    private void account() {
        long hour = sight.rules().cost().hour();
        parts.runs()
                .saw(
                        name(),
                        sight.state().slots(),
                        parts.type(),
                        hour,
                        parts.time().instant());
    }

    /// Agents inside follow a later manager. Whoever has the same epoch works beside it.
    private void beginAgain(long epoch) {
        if (isBeginning) return;
        isBeginning = true;
        log.info(
                "a newer pool manager has started for this pool; both" + " managers will keep running pool={} epoch={}",
                name(),
                epoch);
        begin(() -> {
            List<Run> month = month();
            post(() -> {
                isBeginning = false;
                PoolState state = PoolState.beginning(sight.rules(), epoch, month);
                sight = new Sight(sight.rules(), state, sight.machines(), false);
                list();
                for (Asker asker : List.copyOf(askers)) on(new PoolEvent.Wanted(asker.user()));
            });
        });
    }

    private List<Run> month() {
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

    private void answer(List<PoolEffect> effects) {
        for (PoolEffect effect : effects)
            if (effect instanceof PoolEffect.Given(var user, var token, var _))
                askers.removeIf(
                        asker -> asker.user().equals(user) && asker.given().complete(Optional.of(token)));
        for (Asker asker : askers)
            launchedFor(asker.user()).ifPresent(token -> asker.given().complete(Optional.of(token)));
        askers.removeIf(asker -> asker.given().isDone()
                || !mayComeSoon(asker.user()) && asker.given().complete(Optional.empty()));
    }

    /// Without an agent inside it is this user's from its launch on, and nobody else's ever.
    private Optional<SlotToken> launchedFor(UserId user) {
        if (sight.rules().binding() != PoolRules.Binding.AT_LAUNCH) return Optional.empty();
        return sight.state().slots().stream()
                .map(Slot::state)
                .filter(state -> state instanceof SlotState.Booting booting
                        && booting.bound().filter(user::equals).isPresent())
                .map(state -> ((SlotState.Booting) state).token())
                .filter(sight.machines()::containsKey)
                .findFirst();
    }

    /// Its machine is being claimed or launched, or may be one of those that this manager hasn't heard yet.
    private boolean mayComeSoon(UserId user) {
        return !sight.isListed()
                || sight.state().slots().stream().anyMatch(slot -> switch (slot.state()) {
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
                post(() -> listed(found, asked));
            } catch (IOException | RuntimeException failed) {
                post(() -> {
                    isListing = false;
                    trouble(Optional.of(String.valueOf(failed.getMessage())));
                });
            }
        });
    }

    /// Said when it begins, changes and ends.
    private void trouble(Optional<String> now) {
        if (now.equals(trouble)) return;
        trouble = now;
        if (now.isPresent()) log.warn("could not list the pool's machines pool={} cause=\"{}\"", name(), now.get());
        else log.info("the pool's machines can be listed again pool={}", name());
    }

    private void listed(List<Found> found, Instant asked) {
        isListing = false;
        trouble(Optional.empty());
        Map<SlotToken, Found> machines = new HashMap<>();
        for (Found machine : found) machines.put(machine.machine().token(), machine);
        parts.uses().forgetBut(known(machines.keySet()));
        sight = new Sight(sight.rules(), sight.state(), Map.copyOf(machines), sight.isListed());
        on(new PoolEvent.Listed(found.stream().map(Found::machine).toList(), asked));
        if (!sight.isListed()) {
            // those who came before the first list hear now what becomes of them
            sight = new Sight(sight.rules(), sight.state(), sight.machines(), true);
            on(new PoolEvent.Tick());
        }
        machines.forEach(this::noteUse);
    }

    private Set<SlotToken> known(Set<SlotToken> own) {
        Set<SlotToken> all = new HashSet<>(own);
        for (Pools.Place place : parts.inherited().places())
            if (place.state() instanceof SlotState.Taken taken) all.add(taken.token());
        return all;
    }

    /// So that whoever manages the pool next knows it too.
    private void noteUse(SlotToken token, Found machine) {
        if (machine.agent().isPresent()) return;
        Optional<Instant> seen = parts.uses().last(token);
        boolean isNews = seen.filter(at -> machine.used()
                        .filter(noted -> !noted.plus(USE_NOTED).isBefore(at))
                        .isEmpty())
                .isPresent();
        if (isNews) call(() -> tried(() -> parts.engine().used(token, seen.orElseThrow())));
    }

    private void carryOut(PoolEffect effect) {
        MachineEngine engine = parts.engine();
        switch (effect) {
            case PoolEffect.Launch(var token, var bound, var decided) ->
                call(() -> {
                    tell(engine.launch(token, bound, decided));
                    // somebody waits to hear which it is
                    if (bound.isPresent()) post(this::list);
                });
            case PoolEffect.Start(var token) -> call(() -> engine.start(token).ifPresent(this::tell));
            case PoolEffect.Terminate(var token, var why) -> {
                log.info("machine terminated pool={} slot={} token={} why=\"{}\"", name(), token.slot(), token, why);
                call(() -> tried(() -> engine.terminate(token)));
            }
            case PoolEffect.Tag(var token, var notes) ->
                call(() -> tried(() -> engine.note(token, notes, parts.time().instant())));
            case PoolEffect.Tell(var token, var epoch, var order) -> {
                Found machine = sight.machines().get(token);
                if (machine == null) tell(new PoolEvent.Silent(token));
                else call(() -> tell(parts.inside().tell(machine, epoch, order)));
            }
            case PoolEffect.Given(var user, var token, var waited) ->
                log.info(
                        "machine assigned pool={} slot={} user={} waited_ms={} token={}",
                        name(),
                        token.slot(),
                        user,
                        waited.toMillis(),
                        token);
            case PoolEffect.Waited wait -> parts.runs().came(name(), wait, parts.type());
            case PoolEffect.Enter(var run) -> {
                parts.runs().enter(run, parts.type(), sight.rules().cost().hour());
            }
        }
    }

    private interface Call {
        void run() throws IOException;
    }

    /// What isn't answered is asked for again by the next steps.
    private void tried(Call call) {
        try {
            call.run();
        } catch (IOException failed) {
            log.info(
                    "request to the cloud provider failed and will be retried pool={} cause=\"{}\"",
                    name(),
                    failed.getMessage());
        }
    }

    private void begin(Runnable task) {
        try {
            threads.submit(task);
        } catch (RejectedExecutionException closed) {
            // the manager stops; whoever comes next finds everything
        }
    }

    private void call(Runnable call) {
        underWay.incrementAndGet();
        begin(() -> {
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
                underWay.decrementAndGet();
            }
        });
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
        askers.forEach(asker -> asker.given().cancel(false));
        parts.engine().close();
    }
}
