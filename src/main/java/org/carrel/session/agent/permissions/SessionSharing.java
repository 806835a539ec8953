package org.carrel.session.agent.permissions;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.SharingAnswer.Refused;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AppPermissions;
import org.carrel.domain.app.SharingRules;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentEventLoop;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.agent.storage.SharingFile;
import org.carrel.session.kind.KindDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes which other users may access a session, within the limits of the app's sharing rules. Each change is saved
/// before it is confirmed, so that a restart cannot restore access that was revoked.
public final class SessionSharing {
    private static final Logger log = LoggerFactory.getLogger(SessionSharing.class);

    private final AgentContext agentContext;
    private final UserStatuses users;
    private final Views views;
    private final SessionApps apps;
    private final AgentEventLoop eventLoop;
    /// Serializes writes, so that the file always reflects the latest change.
    private final ReentrantLock writeLock = new ReentrantLock();

    public SessionSharing(
            AgentContext agentContext, UserStatuses users, Views views, SessionApps apps, AgentEventLoop eventLoop) {
        this.agentContext = agentContext;
        this.users = users;
        this.views = views;
        this.apps = apps;
        this.eventLoop = eventLoop;
    }

    public SharingAnswer change(SessionId id, UserId by, SharingChange wanted) throws InterruptedException {
        Optional<Session> session = views.current().session(id);
        if (session.isEmpty()) return new Refused(Message.of("share.gone", "the session no longer exists"));
        AppPermissions app = apps.rightsOf(session.get());
        SharingRules rules = app.audience().sharing();
        Optional<Message> problem =
                denial(session.get(), app, by, wanted).or(() -> findProblem(session.get(), wanted, rules));
        if (problem.isPresent()) return new Refused(problem.get());
        // A session with secrets started before its app had `admins-enter`, so its owner is still asked.
        SharingChange change = wanted instanceof SharingChange.Ask(var role, var welcome)
                ? new SharingChange.Ask(
                        role,
                        welcome && rules.administrators() && !session.get().exposesSecrets())
                : wanted;
        Optional<NodeAnswer> answer = eventLoop.request(new NodeEvent.Share(id, by, users.accountOf(by), change));
        if (answer.isPresent() && answer.get() instanceof NodeAnswer.Impossible(var reason)) return new Refused(reason);
        if (answer.isEmpty() || !(answer.get() instanceof NodeAnswer.Current(var now)) || now.isEmpty())
            return new Refused(AgentEventLoop.BUSY);
        write(id);
        return new SharingAnswer.Done(now.get());
    }

    /// Returns the reason why the access policy denies the change, if it does. Revoking access is always allowed.
    private Optional<Message> denial(Session session, AppPermissions app, UserId by, SharingChange wanted) {
        boolean grantsAccess = switch (wanted) {
            case SharingChange.Offer _, SharingChange.Join _, SharingChange.Ask _ -> true;
            case SharingChange.Answer answer -> answer.yes();
            case SharingChange.Dismiss _, SharingChange.Withdraw _, SharingChange.EndAll _ -> false;
        };
        if (grantsAccess && !AccessPolicy.ownerHasAccess(session, app, users))
            return Optional.of(Message.of(
                    "share.owner-lacks-access",
                    "this session cannot be shared, because its owner no longer has access to the app"));
        if (wanted instanceof SharingChange.Join && !AccessPolicy.mayJoinByLink(by, app, users))
            return Optional.of(SharingAnswer.NOT_IN_AUDIENCE);
        return Optional.empty();
    }

    private Optional<Message> findProblem(Session session, SharingChange wanted, SharingRules rules) {
        Optional<Message> sharingIsOff = Optional.of(Message.of(
                "share.off", "sessions of this app cannot be shared, because its settings have share: false"));
        return switch (wanted) {
            case SharingChange.Offer offer -> rules.links() ? reasonNotShareable(session, offer.role()) : sharingIsOff;
            case SharingChange.Ask(var role, var isAdministrator) ->
                isAdministrator || rules.links() ? reasonNotShareable(session, role) : sharingIsOff;
            case SharingChange.Join _,
                    SharingChange.Answer _,
                    SharingChange.Dismiss _,
                    SharingChange.Withdraw _,
                    SharingChange.EndAll _ -> Optional.empty();
        };
    }

    /// Returns the reason why the session cannot be shared with this role, or empty if it can be shared.
    private Optional<Message> reasonNotShareable(Session session, ShareRole role) {
        if (!session.purpose().servesApp()) return Optional.of(Message.of("share.job", "a job cannot be shared"));
        if (!(session.owner() instanceof UserId))
            return Optional.of(Message.of("share.needs-user", "only sessions of signed-in users can be shared"));
        Optional<SessionRecord> record = agentContext.recordOf(session.id());
        KindDriver driver = agentContext.kinds().get(session.kind());
        if (record.isEmpty() || driver == null)
            return Optional.of(Message.of("share.not-running", "this session is not running; start the session again"));
        if (record.get()
                .handle()
                .filter(it -> it.launcher().equals(Seats.LAUNCHER))
                .isPresent())
            return Optional.of(Message.of(
                    "share.shared-process",
                    "this session cannot be shared, because a single process serves several users of this app"));
        if (role == ShareRole.WORK) return Optional.empty();
        try {
            return driver.supportsViewers(record.get().served())
                    ? Optional.empty()
                    : Optional.of(Message.of(
                            "share.no-viewers",
                            "this app does not support view-only sharing; give full access instead, or do"
                                    + " not share the session"));
        } catch (IOException noResponse) {
            log.info(
                    "could not check whether the app supports view-only sharing session={} cause=\"{}\"",
                    session.id(),
                    noResponse.getMessage());
            return Optional.of(Message.of("share.busy", "the app is busy; try again in a moment"));
        }
    }

    private void write(SessionId id) {
        writeLock.lock();
        try {
            Optional<Session> now = views.current().session(id);
            if (now.isPresent())
                SharingFile.write(
                        agentContext.journal().directory(id), now.get().sharing());
        } catch (IOException full) {
            agentContext.disk().recordFailure(full);
            log.warn(
                    "could not save the session's sharing settings, so they will"
                            + " be lost when Carrel restarts session={} cause={}",
                    id,
                    full.toString());
        } finally {
            writeLock.unlock();
        }
    }
}
