package org.carrel.domain.session;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// One instance of an app, from reservation to end.
/// @param kind   of the app when the session began; the app may change later, the session doesn't
/// @param demand what it is counted with on its node
/// @param since  when it was reserved
/// @param sharing who may use it beside its owner
/// @param chosen what it was begun with, of the choices that its app offers
/// @param gpus   names of those that are its own, from its start on
/// @param account the owner's account; empty if the owner is not a user, or an earlier version started the session
/// @param publishedApp the GUID, if the app is a published one. Its address can pass to another app, but its
///                     GUID cannot.
/// @param release the published app's release that the session runs; empty if an earlier version started the session
public record Session(
        SessionId id,
        SessionKey key,
        KindId kind,
        Resources demand,
        NodeName node,
        Instant since,
        SessionState state,
        Sharing sharing,
        Selection chosen,
        List<String> gpus,
        Optional<AccountId> account,
        Optional<String> publishedApp,
        Optional<String> release) {
    public Session {
        gpus = List.copyOf(gpus);
    }

    /// Without an account; see `boundTo`.
    public Session(
            SessionId id,
            SessionKey key,
            KindId kind,
            Resources demand,
            NodeName node,
            Instant since,
            SessionState state,
            Sharing sharing,
            Selection chosen,
            List<String> gpus) {
        this(
                id,
                key,
                kind,
                demand,
                node,
                since,
                state,
                sharing,
                chosen,
                gpus,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /// Its owner's alone, of an app without choices, and without GPUs.
    public Session(
            SessionId id,
            SessionKey key,
            KindId kind,
            Resources demand,
            NodeName node,
            Instant since,
            SessionState state) {
        this(id, key, kind, demand, node, since, state, Sharing.NONE, Selection.NONE, List.of());
    }

    public Owner owner() {
        return key.owner();
    }

    public AppId app() {
        return key.app();
    }

    /// A warm one that gets its user.
    public Session claimed(SessionKey by, Instant at, SessionState.Starting next) {
        return new Session(
                id,
                by,
                kind,
                demand,
                node,
                at,
                next,
                Sharing.NONE,
                chosen,
                gpus,
                Optional.empty(),
                publishedApp,
                release);
    }

    public Session in(SessionState next) {
        return new Session(
                id, key, kind, demand, node, since, next, sharing, chosen, gpus, account, publishedApp, release);
    }

    public Session shared(Sharing next) {
        return new Session(
                id, key, kind, demand, node, since, state, next, chosen, gpus, account, publishedApp, release);
    }

    public Session with(List<String> others) {
        return new Session(
                id, key, kind, demand, node, since, state, sharing, chosen, others, account, publishedApp, release);
    }

    /// Records the owner's account, unless the session already has one.
    public Session boundTo(Optional<AccountId> owner) {
        if (account.isPresent() || owner.isEmpty()) return this;
        return new Session(
                id, key, kind, demand, node, since, state, sharing, chosen, gpus, owner, publishedApp, release);
    }

    /// Records which published app the session runs, if any.
    public Session of(App app) {
        Optional<String> guid = app.launching().published().map(Published::guid);
        Optional<String> name = app.launching().published().map(Published::release);
        return new Session(id, key, kind, demand, node, since, state, sharing, chosen, gpus, account, guid, name);
    }
}
