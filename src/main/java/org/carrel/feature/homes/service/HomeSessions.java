package org.carrel.feature.homes.service;

import java.util.List;
import java.util.stream.Stream;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;

/// Finds the sessions that keep a home from moving.
final class HomeSessions {
    private static final int MAX_LISTED = 5;

    private HomeSessions() {}

    /// Describes the sessions in the cluster that use the user's home directory. Sessions on an unreachable node
    /// are omitted, because they cannot be stopped.
    static List<String> describe(LocalHomes homes, View view, Owner user) {
        Stream<String> here = view.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .filter(session -> homes.usesHomeOf(session.key(), user))
                .map(session -> describe(session.key(), session.node()) + sleepNote(session));
        Stream<String> elsewhere = view.others().values().stream()
                .filter(other -> other.unreachableSince().isEmpty())
                .flatMap(other -> other.hint().stream()
                        .flatMap(hint -> hint.sessions().stream())
                        // A node's report lists a session for a few seconds after its end.
                        .filter(session -> view.session(session.id()).isEmpty())
                        .filter(session -> homes.usesHomeOf(session.key(), user))
                        .map(session -> describe(session.key(), other.name())));
        return Stream.concat(here, elsewhere).distinct().limit(MAX_LISTED).toList();
    }

    /// A user may have left a sleeper days ago, and believe that nothing is running.
    private static String sleepNote(Session session) {
        return session.isAsleep() ? " (asleep, possibly for days; `carrel stop " + session.id() + "` stops it)" : "";
    }

    private static String describe(SessionKey key, NodeName node) {
        return key.app() + " \"" + key.name() + "\" on " + node;
    }
}
