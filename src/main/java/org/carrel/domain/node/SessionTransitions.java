package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.node.NodeState.Seat;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LoadedKeys;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner.Role;

/// How the sessions of a node move on in one step: their launches, ends and deadlines, and the start gate. A working
/// copy, thrown away when the step is taken.
final class SessionTransitions {
    /// without news of an image that is being fetched
    private static final Duration FETCH_SILENCE = Duration.ofMinutes(5);
    /// To write down whose a warm session is takes no longer, or something is wrong.
    static final Duration CLAIM_PATIENCE = Duration.ofSeconds(10);

    private static final End GAVE_WAY = new End.Stopped("this node: a user needed its room");

    private final NodeRules rules;
    private final Instant now;
    private Guests guests;
    /// those of the state before, until one of them changes
    private Map<SessionId, Entry> entries;
    private boolean areCopied;
    private final List<NodeEffect> effects = new ArrayList<>();

    SessionTransitions(NodeRules rules, Map<SessionId, Entry> before, Guests guests, Instant now) {
        this.rules = rules;
        this.now = now;
        this.entries = before;
        this.guests = guests;
    }

    Map<SessionId, Entry> entries() {
        return entries;
    }

    List<NodeEffect> effects() {
        return effects;
    }

    Guests guests() {
        return guests;
    }

    void guests(Guests measured) {
        guests = measured;
    }

    Optional<Session> session(SessionId id) {
        return Optional.ofNullable(entries.get(id)).map(Entry::session);
    }

    Optional<Session> liveOf(SessionKey key) {
        for (Entry entry : entries.values()) {
            Session session = entry.session();
            if (session.key().equals(key) && session.state().isLive()) return Optional.of(session);
        }
        return Optional.empty();
    }

    /// What stands in the way of a session of this key. Warm sessions give way to those of users.
    NodeLoad load(SessionKey key) {
        return key.owner().is(Role.WARM) ? load(_ -> true, guests) : usersLoad();
    }

    NodeLoad usersLoad() {
        return load(NodeState::isInUse, guests);
    }

    private NodeLoad load(Predicate<Entry> counted, Guests beside) {
        Resources committed = beside.take();
        int live = beside.number();
        int starting = 0;
        int queued = 0;
        for (Entry entry : entries.values()) {
            if (!entry.state().isLive() || entry.isSeat() || !counted.test(entry)) continue;
            live++;
            committed = committed.plus(entry.session().demand());
            if (entry.holdsPlace()) starting++;
            if (entry.state() instanceof Reserved) queued++;
        }
        return new NodeLoad(rules.capacity(), committed, live, starting, queued);
    }

    /// Those that wait for a user of this app, in the order in which they were begun.
    Stream<Entry> warm(AppId app) {
        return entries.values().stream()
                .filter(entry -> entry.state() instanceof Ready)
                .filter(entry -> entry.session().owner().is(Role.WARM)
                        && entry.session().app().equals(app));
    }

    /// A warm one, else a new one.
    Session begin(NodeEvent.Begin begin) {
        return claim(begin).orElseGet(() -> reserve(begin));
    }

    /// Gives a warm session its user, for good. It counts as starting until that is written down.
    private Optional<Session> claim(NodeEvent.Begin begin) {
        Optional<Entry> warm = begin.warm()
                .flatMap(loaded -> warm(begin.key().app())
                        .filter(entry ->
                                LoadedKeys.match(Role.WARM, entry.session().key(), loaded))
                        .findFirst());
        if (warm.isEmpty() || !(warm.get().state() instanceof Ready ready)) return Optional.empty();
        Session session = warm.get()
                .session()
                .claimed(begin.key(), now, ready.claimed(now.plus(CLAIM_PATIENCE)))
                .boundTo(begin.account());
        put(new Entry(session, CLAIM_PATIENCE, Optional.empty(), Optional.empty()));
        effects.add(new NodeEffect.Claim(session, ready.workload()));
        return Optional.of(session);
    }

    /// Ends warm sessions, the newest first, until this fits beside what stays. Its start waits until they are gone.
    private void makeRoom(Resources demand) {
        for (Entry entry : List.copyOf(entries.values()).reversed()) {
            if (load(NodeState::stays, guests).fits(demand)) return;
            if (!NodeState.isInUse(entry) && NodeState.stays(entry))
                stop(entry.session().id(), GAVE_WAY);
        }
    }

    /// Promises its capacity; it stands in the queue for its start.
    private Session reserve(NodeEvent.Begin begin) {
        SessionId id = unused(begin.fresh());
        makeRoom(begin.app().demand());
        Reserved reserved = new Reserved(now.plus(rules.reservationLife()), 0);
        App app = begin.app();
        Session session = new Session(
                        id,
                        begin.key(),
                        app.kind(),
                        app.demand(),
                        rules.node(),
                        now,
                        reserved,
                        Sharing.NONE,
                        app.choices().made(),
                        List.of())
                .boundTo(begin.account())
                .of(app);
        put(new Entry(session, app.startTimeout(), Optional.of(app), Optional.empty()));
        settle();
        return session(id).orElseThrow();
    }

    SessionId unused(SessionId id) {
        if (entries.containsKey(id))
            throw new IllegalStateException("internal error: session ID " + id + " was issued twice");
        return id;
    }

    /// Whatever can move by itself does: the gate, the numbers in the queue, what is kept for too long.
    void settle() {
        if (load(_ -> true, guests).queued() > 0) {
            openGate();
            renumberLine();
        }
        forgetSurplus();
    }

    void adopt(Adopted adopted) {
        Session session = adopted.session();
        Optional<Seat> shared = workload(session).flatMap(Seats::sharedBy).map(in -> new Seat(in, false));
        if (shared.isPresent()) {
            // who was on the way sits down once more
            Session seat = session.state() instanceof Starting(var deadline, var workload, var fetched)
                    ? session.in(new Starting(deadline, Optional.empty()))
                    : session;
            put(new Entry(seat, adopted.startTimeout(), Optional.empty(), Optional.empty(), shared));
            return;
        }
        put(new Entry(session, adopted.startTimeout(), Optional.empty(), Optional.empty()));
        switch (session.state()) {
            case Starting(var deadline, var workload, var fetched) ->
                workload.ifPresent(found -> effects.add(new NodeEffect.Probe(session, found)));
            case Draining(var workload, var deadline, var because) ->
                effects.add(new NodeEffect.Stop(session, workload, false));
            case Ended ended -> effects.add(new NodeEffect.Clean(session, Optional.empty()));
            case Ready ready -> {}
            case Reserved reserved -> {}
        }
    }

    /// What may take minutes is no part of its start: it holds no place at the gate, and its time begins afterwards.
    void fetching(SessionId id, OptionalInt percent) {
        Entry entry = entries.get(id);
        if (entry == null
                || entry.doomed().isPresent()
                || !(entry.state() instanceof Starting starting)
                || starting.workload().isPresent()) return;
        Instant deadline = now.plus(percent.isPresent() ? FETCH_SILENCE : entry.startTimeout());
        put(entry.in(new Starting(deadline, Optional.empty(), percent)));
    }

    void awaitsFiles(SessionId id, boolean still) {
        Entry entry = entries.get(id);
        if (entry != null
                && entry.state() instanceof Starting starting
                && starting.workload().isEmpty()) put(entry.awaitingFiles(still));
    }

    void launched(SessionId id, Workload workload) {
        Entry entry = entries.get(id);
        if (entry == null
                || !(entry.state() instanceof Starting starting)
                || starting.workload().isPresent()) {
            effects.add(new NodeEffect.Discard(id, workload));
            return;
        }
        Entry running = entry.awaitingFiles(false).in(starting.launched(workload));
        if (entry.doomed().isPresent()) drain(running, workload, entry.doomed().get());
        else {
            put(running);
            effects.add(new NodeEffect.Probe(running.session(), workload));
        }
    }

    void notLaunched(SessionId id, End why) {
        Entry entry = entries.get(id);
        if (entry != null
                && entry.state() instanceof Starting starting
                && starting.workload().isEmpty()) end(entry, entry.doomed().orElse(why), Optional.empty());
    }

    void answered(SessionId id) {
        Entry entry = entries.get(id);
        if (entry == null || !(entry.state() instanceof Starting starting)) return;
        if (entry.seat().isPresent()) put(entry.written());
        else ready(entry, starting);
    }

    void ready(Entry entry, Starting starting) {
        starting.workload().ifPresent(workload -> {
            Entry ready = entry.in(starting.answered(workload));
            put(ready);
            effects.add(new NodeEffect.Keep(ready.session()));
        });
    }

    void stop(SessionId id, End because) {
        Entry entry = entries.get(id);
        if (entry == null) return;
        switch (entry.state()) {
            case Reserved reserved -> end(entry, because, Optional.empty());
            // nothing runs that is its own
            case Starting _, Ready _, Draining _ when entry.isSeat() -> end(entry, because, Optional.empty());
            case Starting starting
            when starting.workload().isPresent() ->
                drain(entry, starting.workload().get(), because);
            // nobody knows yet what there is to stop: its launch will tell
            case Starting starting -> doom(entry, because);
            case Ready(var workload) -> drain(entry, workload, because);
            case Draining draining -> {}
            case Ended ended -> {}
        }
    }

    void gone(SessionId id, End how) {
        Entry entry = entries.get(id);
        if (entry == null) return;
        switch (entry.state()) {
            case Draining(var workload, var deadline, var because) -> end(entry, because, Optional.of(workload));
            case Starting(var deadline, var workload, var fetched)
            when workload.isPresent() -> end(entry, how, workload);
            case Ready(var workload) -> end(entry, how, Optional.of(workload));
            case Starting starting -> {}
            case Reserved reserved -> {}
            case Ended ended -> {}
        }
    }

    private void doom(Entry entry, End because) {
        if (entry.doomed().isPresent()) return;
        Starting waiting = new Starting(now.plus(rules.launchGrace()), Optional.empty());
        Session session = entry.session().in(waiting);
        put(new Entry(session, entry.startTimeout(), entry.app(), Optional.of(because))
                .awaitingFiles(entry.awaitsFiles()));
    }

    private void drain(Entry entry, Workload workload, End because) {
        Entry draining = entry.in(new Draining(workload, now.plus(rules.stopPatience()), because));
        put(draining);
        effects.add(new NodeEffect.Stop(draining.session(), workload, false));
    }

    private void end(Entry entry, End end, Optional<Workload> workload) {
        Entry ended = entry.in(new Ended(end, now));
        put(ended);
        effects.add(new NodeEffect.Clean(ended.session(), workload));
    }

    void passTime() {
        for (Entry entry : present()) {
            Sharing sharing = entry.session().sharing();
            if (sharing != Sharing.NONE) share(entry.session().id(), sharing.at(now));
        }
        for (Entry entry : present()) {
            switch (entry.state()) {
                case Reserved(var expires, var ahead) -> {
                    if (isPast(expires)) end(entry, expired(ahead), Optional.empty());
                }
                case Starting(var deadline, var workload, var fetched) when entry.waitsForShared() -> {
                    // it waits for the session it is in, whose time that is
                }
                case Starting(var deadline, var workload, var fetched) -> {
                    // the prober knows better why; this is for a prober that never came back
                    boolean prober = workload.isPresent();
                    if (isPast(prober ? deadline.plus(rules.launchGrace()) : deadline)) overdue(entry, workload);
                }
                case Ready ready -> {}
                case Draining(var workload, var deadline, var because) -> {
                    if (isPast(deadline)) stopHarder(entry, workload, because);
                }
                case Ended(var end, var at) -> {
                    if (isPast(at.plus(rules.endedKept())))
                        forget(entry.session().id());
                }
            }
        }
    }

    private End expired(int ahead) {
        return new End.Failed(
                "the session timed out after " + DurationFormat.words(rules.reservationLife()) + " in the start queue: "
                        + (ahead == 0
                                ? "earlier sessions took too long to start"
                                : ahead + " other sessions were still ahead of it")
                        + "; try again later",
                List.of());
    }

    private void overdue(Entry entry, Optional<Workload> workload) {
        End late =
                new End.Failed("the app was not ready within " + DurationFormat.words(entry.startTimeout()), List.of());
        if (workload.isPresent() || entry.isSeat()) stop(entry.session().id(), late);
        else if (entry.doomed().isPresent()) end(entry, entry.doomed().get(), Optional.empty());
        else doom(entry, late);
    }

    /// It counts as running until it is known not to: saying "ended" earlier would over-commit the node.
    private void stopHarder(Entry entry, Workload workload, End because) {
        Entry again = entry.in(new Draining(workload, now.plus(rules.stopPatience()), because));
        put(again);
        effects.add(new NodeEffect.Stop(again.session(), workload, true));
    }

    private void openGate() {
        int free = rules.capacity().starts() - load(_ -> true, guests).starting();
        for (Entry entry : List.copyOf(entries.values())) {
            if (free <= 0) return;
            if (!(entry.state() instanceof Reserved reserved) || entry.app().isEmpty()) continue;
            if (!isThereRoom(entry.session().demand())) return;
            Entry starting = entry.in(reserved.start(now.plus(entry.startTimeout())))
                    .with(freeGpus(entry.session().demand().gpus()));
            put(starting);
            effects.add(new NodeEffect.Launch(starting.session(), entry.app().get()));
            free--;
        }
    }

    /// There is room, so there are enough that no other has. A session that began before their names were known has
    /// its own by number.
    private List<String> freeGpus(int wanted) {
        if (wanted == 0) return List.of();
        Set<String> taken = entries.values().stream()
                .filter(entry -> entry.state().isLive())
                .flatMap(entry -> entry.session().gpus().stream())
                .collect(Collectors.toSet());
        return IntStream.range(0, rules.gpus().size())
                .filter(number -> !taken.contains(Integer.toString(number)))
                .mapToObj(rules.gpus()::get)
                .filter(gpu -> !taken.contains(gpu))
                .limit(wanted)
                .toList();
    }

    /// What has given way takes its room until it is gone.
    private boolean isThereRoom(Resources demand) {
        return load(entry -> !(entry.state() instanceof Reserved), Guests.NONE).fits(demand);
    }

    private void renumberLine() {
        int ahead = 0;
        for (Entry entry : List.copyOf(entries.values())) {
            if (!(entry.state() instanceof Reserved(var expires, var said))) continue;
            if (said != ahead) put(entry.in(new Reserved(expires, ahead)));
            ahead++;
        }
    }

    private void forgetSurplus() {
        int ended = 0;
        for (Entry entry : entries.values()) if (entry.state() instanceof Ended) ended++;
        if (ended <= rules.endedMost()) return;
        entries.values().stream()
                .filter(entry -> entry.state() instanceof Ended)
                .sorted(Comparator.comparing(entry -> ((Ended) entry.state()).at()))
                .limit(ended - rules.endedMost())
                .map(entry -> entry.session().id())
                .toList()
                .forEach(this::forget);
    }

    private void forget(SessionId id) {
        own().remove(id);
        effects.add(new NodeEffect.Forget(id));
    }

    /// Says who may use a session beside its owner.
    void share(SessionId id, Sharing sharing) {
        Entry entry = entries.get(id);
        if (entry != null && entry.session().sharing() != sharing) put(entry.shared(sharing));
    }

    void put(Entry entry) {
        own().put(entry.session().id(), entry);
    }

    /// To be gone through while sessions change: the map of the state before never does.
    private Collection<Entry> present() {
        return areCopied ? List.copyOf(entries.values()) : entries.values();
    }

    /// Most steps change no session: the map is copied when the first one does.
    private Map<SessionId, Entry> own() {
        if (!areCopied) entries = new LinkedHashMap<>(entries);
        areCopied = true;
        return entries;
    }

    static Optional<Workload> workload(Session session) {
        return switch (session.state()) {
            case Starting starting -> starting.workload();
            case Ready(var workload) -> Optional.of(workload);
            case Draining draining -> Optional.of(draining.workload());
            case Reserved _, Ended _ -> Optional.empty();
        };
    }

    private boolean isPast(Instant moment) {
        return !now.isBefore(moment);
    }
}
