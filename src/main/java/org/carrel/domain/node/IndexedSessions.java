package org.carrel.domain.node;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.HashTrie;
import org.carrel.domain.LinkedTrie;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner.Role;
import org.jspecify.annotations.Nullable;

/// The immutable set of a node's sessions. Its indexes and totals let an event skip the sessions that are simply
/// running or have ended, so that the cost of an event does not depend on their number.
final class IndexedSessions {
    static final IndexedSessions EMPTY = new IndexedSessions(
            Collections.nCopies(Group.values().length, LinkedTrie.empty()),
            HashTrie.empty(),
            HashTrie.empty(),
            HashTrie.empty(),
            new Steady(0, 0, Resources.NONE));

    /// A subset of the sessions, in the order in which they entered it.
    enum Group {
        ALL,
        /// The sessions that are reserved, starting or stopping, and the live warm sessions.
        UNSTEADY,
        ENDED,
        /// The live sessions that provide seats.
        SHARED,
        /// The live sessions that have GPUs.
        WITH_GPUS,
        /// The sessions that have share links, participants or requests to join.
        WITH_SHARING;

        boolean includes(Entry entry) {
            Session session = entry.session();
            boolean live = session.state().isLive();
            return switch (this) {
                case ALL -> true;
                case UNSTEADY -> live && !isSteady(entry);
                case ENDED -> !live;
                case SHARED -> live && session.owner().is(Role.SHARED);
                case WITH_GPUS -> live && !session.spec().gpus().isEmpty();
                case WITH_SHARING -> session.sharing() != Sharing.NONE;
            };
        }
    }

    /// The totals of the sessions that are ready and in use. Seats are not counted.
    /// @param asleep how many of the `count` sessions sleep
    record Steady(int count, int asleep, Resources charge) {
        Steady plus(Entry entry, Resources amount) {
            return counts(entry) ? new Steady(count + 1, asleep + sleepers(entry), charge.plus(amount)) : this;
        }

        Steady minus(Entry entry, Resources amount) {
            return counts(entry) ? new Steady(count - 1, asleep - sleepers(entry), charge.minus(amount)) : this;
        }

        private static int sleepers(Entry entry) {
            return entry.session().isAsleep() ? 1 : 0;
        }

        private static boolean counts(Entry entry) {
            return isSteady(entry) && !entry.isSeat();
        }
    }

    /// The members of each group, by the group's ordinal.
    private final List<LinkedTrie<SessionId, Entry>> groups;
    private final HashTrie<SessionKey, List<SessionId>> liveByKey;
    private final HashTrie<SessionId, List<SessionId>> seatsBySharedSession;
    /// The charges are kept apart from the sessions, so that a measurement sends no session updates to other nodes.
    private final HashTrie<SessionId, Resources> charges;
    private final Steady steady;

    private IndexedSessions(
            List<LinkedTrie<SessionId, Entry>> groups,
            HashTrie<SessionKey, List<SessionId>> liveByKey,
            HashTrie<SessionId, List<SessionId>> seatsBySharedSession,
            HashTrie<SessionId, Resources> charges,
            Steady steady) {
        this.groups = groups;
        this.liveByKey = liveByKey;
        this.seatsBySharedSession = seatsBySharedSession;
        this.charges = charges;
        this.steady = steady;
    }

    @Nullable
    Entry get(SessionId id) {
        return members(Group.ALL).get(id);
    }

    /// Returns all sessions in order of reservation.
    Collection<Entry> values() {
        return in(Group.ALL);
    }

    Collection<Entry> in(Group group) {
        return members(group).values();
    }

    Steady steady() {
        return steady;
    }

    /// Returns what the session counts against the node's capacity.
    Resources chargeOf(Entry entry) {
        return charges.getOrDefault(entry.session().id(), entry.session().demand());
    }

    IndexedSessions withCharge(SessionId id, Resources charge) {
        Entry entry = get(id);
        if (entry == null || chargeOf(entry).equals(charge)) return this;
        Steady next = steady.minus(entry, chargeOf(entry)).plus(entry, charge);
        return new IndexedSessions(groups, liveByKey, seatsBySharedSession, charges.with(id, charge), next);
    }

    Optional<Entry> liveOf(SessionKey key) {
        return liveByKey.getOrDefault(key, List.of()).stream().findFirst().map(this::get);
    }

    /// Returns the live seats of a shared session.
    List<SessionId> seatsOf(SessionId shared) {
        return seatsBySharedSession.getOrDefault(shared, List.of());
    }

    /// Returns the IDs to which live seats refer. These sessions may have ended or may be unknown.
    Set<SessionId> occupiedSessions() {
        return seatsBySharedSession.keySet();
    }

    List<SessionId> changedSince(IndexedSessions before) {
        return members(Group.ALL).changedSince(before.members(Group.ALL));
    }

    IndexedSessions with(Entry entry) {
        return replace(entry.session().id(), Optional.of(entry));
    }

    IndexedSessions without(SessionId id) {
        return replace(id, Optional.empty());
    }

    private IndexedSessions replace(SessionId id, Optional<Entry> after) {
        Optional<Entry> before = Optional.ofNullable(get(id));
        List<LinkedTrie<SessionId, Entry>> nextGroups = new ArrayList<>(groups.size());
        for (Group group : Group.values())
            nextGroups.add(
                    after.filter(group::includes).isPresent()
                            ? members(group).with(id, after.get())
                            : members(group).without(id));
        Steady others = before.map(it -> steady.minus(it, chargeOf(it))).orElse(steady);
        return new IndexedSessions(
                nextGroups,
                move(liveByKey, id, liveKey(before), liveKey(after)),
                move(seatsBySharedSession, id, occupiedSession(before), occupiedSession(after)),
                after.isPresent() ? charges : charges.without(id),
                after.map(it -> others.plus(it, chargeOf(it))).orElse(others));
    }

    private static <K> HashTrie<K, List<SessionId>> move(
            HashTrie<K, List<SessionId>> index, SessionId id, Optional<K> from, Optional<K> to) {
        if (from.equals(to)) return index;
        HashTrie<K, List<SessionId>> next = index;
        if (from.isPresent()) {
            List<SessionId> ids = new ArrayList<>(index.getOrDefault(from.get(), List.of()));
            ids.remove(id);
            next = ids.isEmpty() ? next.without(from.get()) : next.with(from.get(), List.copyOf(ids));
        }
        if (to.isPresent()) {
            List<SessionId> ids = new ArrayList<>(index.getOrDefault(to.get(), List.of()));
            ids.add(id);
            next = next.with(to.get(), List.copyOf(ids));
        }
        return next;
    }

    private static Optional<SessionKey> liveKey(Optional<Entry> entry) {
        return entry.filter(it -> it.state().isLive()).map(it -> it.session().key());
    }

    private static Optional<SessionId> occupiedSession(Optional<Entry> entry) {
        return entry.filter(it -> it.state().isLive()).flatMap(Entry::seat).map(NodeState.Seat::sharedSession);
    }

    private LinkedTrie<SessionId, Entry> members(Group group) {
        return groups.get(group.ordinal());
    }

    private static boolean isSteady(Entry entry) {
        return entry.state() instanceof Ready && NodeState.isInUse(entry);
    }
}
