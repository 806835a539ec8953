package org.carrel.session.agent;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.session.kind.KindDriver;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.session.sharing.SharingAnswer.Refused;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes who may use a session beside its owner, where its app's rules let them, and writes it down before it says
/// so: no restart lets somebody in again who was sent away.
final class SessionSharing {
    private static final Logger log = LoggerFactory.getLogger(SessionSharing.class);

    private final AgentParts agentParts;
    private final Views views;
    private final AppCatalog appCatalog;
    private final Authority authority;
    /// what is written last is what was decided last
    private final ReentrantLock writing = new ReentrantLock();

    SessionSharing(AgentParts agentParts, Views views, AppCatalog appCatalog, Authority authority) {
        this.agentParts = agentParts;
        this.views = views;
        this.appCatalog = appCatalog;
        this.authority = authority;
    }

    SharingAnswer change(SessionId id, UserId by, SharingChange wanted) throws InterruptedException {
        Optional<Session> session = views.current().session(id);
        if (session.isEmpty()) return new Refused("the session no longer exists");
        Optional<App> app = appCatalog.definition(session.get().app());
        SharingRules rules = app.map(it -> it.audience().sharing()).orElse(SharingRules.USUAL);
        Optional<String> obstacle =
                denial(session.get(), app, by, wanted).or(() -> obstacle(session.get(), wanted, rules));
        if (obstacle.isPresent()) return new Refused(obstacle.get());
        SharingChange change = wanted instanceof SharingChange.Ask(var role, var _)
                ? new SharingChange.Ask(role, rules.administrators())
                : wanted;
        Optional<NodeAnswer> answer =
                authority.ask(new NodeEvent.Share(id, by, agentParts.users().accountOf(by), change));
        if (answer.isPresent() && answer.get() instanceof NodeAnswer.Impossible(var why)) return new Refused(why);
        if (answer.isEmpty() || !(answer.get() instanceof NodeAnswer.Now(var now)) || now.isEmpty())
            return new Refused("the request timed out because this server is busy; try again in a moment");
        write(id);
        return new SharingAnswer.Done(now.get());
    }

    /// Taking access away is always allowed.
    private Optional<String> denial(Session session, Optional<App> app, UserId by, SharingChange wanted) {
        boolean grantsAccess = switch (wanted) {
            case SharingChange.Offer _, SharingChange.Join _, SharingChange.Ask _ -> true;
            case SharingChange.Answer answer -> answer.yes();
            case SharingChange.Dismiss _, SharingChange.Withdraw _, SharingChange.EndAll _ -> false;
        };
        if (grantsAccess && !AccessPolicy.ownerHasAccess(session, app, agentParts.users()))
            return Optional.of("this session cannot be shared, because its owner no longer has access to the app");
        if (wanted instanceof SharingChange.Join && !AccessPolicy.mayJoinByLink(by, app, agentParts.users()))
            return Optional.of(SharingAnswer.NOT_IN_AUDIENCE);
        return Optional.empty();
    }

    private Optional<String> obstacle(Session session, SharingChange wanted, SharingRules rules) {
        return switch (wanted) {
            case SharingChange.Offer offer ->
                rules.links()
                        ? unfit(session, offer.role())
                        : Optional.of("sessions of this app cannot be shared, because its settings have share: false");
            case SharingChange.Ask(var role, var _) -> unfit(session, role);
            case SharingChange.Join _,
                    SharingChange.Answer _,
                    SharingChange.Dismiss _,
                    SharingChange.Withdraw _,
                    SharingChange.EndAll _ -> Optional.empty();
        };
    }

    /// Why nobody else can come into this session, or not in this role.
    private Optional<String> unfit(Session session, ShareRole role) {
        if (!(session.owner() instanceof UserId)) return Optional.of("only sessions of signed-in users can be shared");
        Optional<SessionRecord> record =
                Optional.ofNullable(agentParts.runtimes().get(session.id())).map(SessionRuntime::record);
        KindDriver driver = agentParts.kinds().get(session.kind());
        if (record.isEmpty() || driver == null)
            return Optional.of("this session is not running; start the session again");
        if (record.get()
                .handle()
                .filter(it -> it.launcher().equals(Seats.LAUNCHER))
                .isPresent())
            return Optional.of(
                    "this session cannot be shared, because a single process serves several users of this app");
        if (role == ShareRole.WORK) return Optional.empty();
        try {
            return driver.showsPages(record.get().served())
                    ? Optional.empty()
                    : Optional.of("this app does not support view-only sharing; give full"
                            + " access instead, or do not share the session");
        } catch (IOException silent) {
            log.info(
                    "could not check whether the app supports view-only sharing session={} cause=\"{}\"",
                    session.id(),
                    silent.getMessage());
            return Optional.of("the app is busy; try again in a moment");
        }
    }

    private void write(SessionId id) {
        writing.lock();
        try {
            Optional<Session> now = views.current().session(id);
            if (now.isPresent())
                SharingFile.write(agentParts.journal().directory(id), now.get().sharing());
        } catch (IOException full) {
            agentParts.disk().failed(full);
            log.warn(
                    "could not save the session's sharing settings, so they will"
                            + " be lost when Carrel restarts session={} cause={}",
                    id,
                    full.toString());
        } finally {
            writing.unlock();
        }
    }
}
