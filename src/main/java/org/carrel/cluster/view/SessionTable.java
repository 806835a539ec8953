package org.carrel.cluster.view;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.HashTrie;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// An immutable map of sessions by ID, with indexes by owner and by session key. Updating a table or comparing two
/// versions takes time in proportion to the changes, regardless of the table's size.
public final class SessionTable extends AbstractMap<SessionId, Session> {
    public static final SessionTable EMPTY =
            new SessionTable(HashTrie.empty(), new Index<>(), new Index<>(), new Index<>());

    private final HashTrie<SessionId, Session> all;
    private final Index<Owner> byOwner;
    private final Index<SessionKey> byKey;
    private final Index<Owner.Role> byRole;
    private @Nullable Map<SessionId, Session> newest;

    private record Index<K>(HashTrie<K, HashTrie<SessionId, Session>> groups) {
        Index() {
            this(HashTrie.empty());
        }

        HashTrie<SessionId, Session> of(K key) {
            HashTrie<SessionId, Session> group = groups.get(key);
            return group == null ? HashTrie.empty() : group;
        }

        Index<K> with(K key, Session session) {
            return new Index<>(groups.with(key, of(key).with(session.id(), session)));
        }

        Index<K> without(K key, SessionId id) {
            HashTrie<SessionId, Session> left = of(key).without(id);
            return new Index<>(left.isEmpty() ? groups.without(key) : groups.with(key, left));
        }
    }

    private SessionTable(
            HashTrie<SessionId, Session> all, Index<Owner> byOwner, Index<SessionKey> byKey, Index<Owner.Role> byRole) {
        this.all = all;
        this.byOwner = byOwner;
        this.byKey = byKey;
        this.byRole = byRole;
    }

    /// Returns a table with the given sessions, or the argument itself if it is already a table.
    public static SessionTable of(Map<SessionId, Session> sessions) {
        if (sessions instanceof SessionTable table) return table;
        return sessions.isEmpty() ? EMPTY : EMPTY.withOnly(sessions.values());
    }

    /// @return the updated table, or this instance if it already contains an equal session
    public SessionTable with(Session session) {
        Session before = all.get(session.id());
        if (before == session || session.equals(before)) return this;
        // A warm session gets a new key when it is claimed, so its old index entries must be removed.
        SessionTable rest = before == null || before.key().equals(session.key()) ? this : without(session.id());
        return new SessionTable(
                rest.all.with(session.id(), session),
                rest.byOwner.with(session.owner(), session),
                rest.byKey.with(session.key(), session),
                indexedRole(session)
                        .map(role -> rest.byRole.with(role, session))
                        .orElse(rest.byRole));
    }

    public SessionTable without(SessionId id) {
        Session session = all.get(id);
        if (session == null) return this;
        return new SessionTable(
                all.without(id),
                byOwner.without(session.owner(), id),
                byKey.without(session.key(), id),
                indexedRole(session).map(role -> byRole.without(role, id)).orElse(byRole));
    }

    private static Optional<Owner.Role> indexedRole(Session session) {
        if (session.owner().is(Owner.Role.WARM)) return Optional.of(Owner.Role.WARM);
        return Optional.of(Owner.Role.SERVICE).filter(session.owner()::is);
    }

    /// Returns a table with exactly these sessions, or this instance if nothing changes.
    /// @param sessions sessions with distinct IDs
    public SessionTable withOnly(Collection<Session> sessions) {
        SessionTable next = this;
        for (Session session : sessions) next = next.with(session);
        if (next.size() == sessions.size()) return next;
        Set<SessionId> gone = new HashSet<>(keySet());
        for (Session session : sessions) gone.remove(session.id());
        for (SessionId id : gone) next = next.without(id);
        return next;
    }

    public Map<SessionId, Session> ofOwner(Owner owner) {
        return byOwner.of(owner);
    }

    /// Returns the live and recently ended sessions with the key.
    public Stream<Session> ofKey(SessionKey key) {
        return byKey.of(key).values().stream();
    }

    /// Returns the warm sessions that have not been claimed.
    public Stream<Session> warm() {
        return byRole.of(Owner.Role.WARM).values().stream();
    }

    /// Returns the replicas of services and the processes of published APIs.
    public Stream<Session> services() {
        return byRole.of(Owner.Role.SERVICE).values().stream();
    }

    /// Returns the [NewestSessions] of all nodes. The first call reads the whole table, and all readers share its
    /// result.
    public synchronized Map<SessionId, Session> newest() {
        if (newest == null) newest = NewestSessions.among(values());
        return newest;
    }

    /// Returns the keys of a node's live sessions without copying them. Looking up a key is cheap, but counting or
    /// listing the keys reads the whole table.
    public Set<SessionKey> liveKeysOn(NodeName node) {
        return new AbstractSet<>() {
            @Override
            public boolean contains(Object other) {
                return other instanceof SessionKey key
                        && ofKey(key)
                                .anyMatch(it ->
                                        it.node().equals(node) && it.state().isLive());
            }

            @Override
            public Iterator<SessionKey> iterator() {
                return keys().iterator();
            }

            @Override
            public int size() {
                return (int) keys().count();
            }

            private Stream<SessionKey> keys() {
                return byKey.groups().keySet().stream().filter(this::contains);
            }
        };
    }

    /// Returns the IDs of the sessions that were added, removed or changed.
    public Set<SessionId> changedSince(SessionTable before) {
        return HashTrie.differingKeys(before.all, all);
    }

    @Override
    public @Nullable Session get(Object id) {
        return all.get(id);
    }

    @Override
    public boolean containsKey(Object id) {
        return all.containsKey(id);
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public Set<Entry<SessionId, Session>> entrySet() {
        return all.entrySet();
    }
}
