package org.carrel.session.placement;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.session.UserChoices;

/// Handles session requests from a user whose name previously belonged to another account. The request waits until the
/// former account's sessions have ended.
///
/// Placement identifies users only by name, so it could otherwise give the new user a session of the former account.
/// The sessions of both accounts would also run as the same system user.
/// @param timeout how long a request waits for the former account's sessions to end
public record AccountStarts(Starts starts, Sessions sessions, Views views, UserStatuses users, Duration timeout)
        implements Starts {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final StartResult STILL_RUNNING = new StartResult.Impossible(Message.of(
            "session.previous-account",
            "a previous account with your user name still has a running session; try again" + " in a minute"));

    @Override
    public StartResult start(SessionRequest request) throws InterruptedException {
        Owner user = request.key().owner();
        if (!ofFormerAccounts(user, views.current()).isEmpty() && !endFormerSessions(user)) return STILL_RUNNING;
        StartResult result = starts.start(isHeldByFormerAccount(request.key()) ? elsewhere(request) : request);
        return result instanceof StartResult.Existing(var session) && isOfFormerAccount(session)
                ? STILL_RUNNING
                : result;
    }

    /// Returns the live sessions of former accounts that had this user's name. Sessions on an unreachable node are
    /// omitted, because that node ends such sessions itself when it recovers.
    private List<Session> ofFormerAccounts(Owner user, View view) {
        return view.table().ofOwner(user).values().stream()
                .filter(it -> it.state().isLive() && view.unreachableSince(it).isEmpty() && isOfFormerAccount(it))
                .toList();
    }

    /// Stops the sessions of former accounts that had this user's name, and waits for the sessions to end.
    /// COMPAT(c597d6f5): A node normally stops such sessions itself, but a node with an earlier Carrel version does
    /// not.
    /// @return whether all the sessions have ended
    private boolean endFormerSessions(Owner user) throws InterruptedException {
        for (Session session : ofFormerAccounts(user, views.current()))
            if (users.isOwnerGone(session)) sessions.stop(session.id(), End.Stopped.ACCOUNT_REMOVED);
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Feed<View> changes = views.follow(user)) {
            while (!ofFormerAccounts(user, views.current()).isEmpty()) {
                long left = deadline - System.nanoTime();
                if (left <= 0 || changes.ended()) return false;
                changes.next(Duration.ofNanos(left));
            }
        }
        return true;
    }

    private boolean isHeldByFormerAccount(SessionKey key) {
        return views.current().live(key).filter(this::isOfFormerAccount).isPresent();
    }

    private boolean isOfFormerAccount(Session session) {
        return AccessPolicy.isOfFormerAccount(session.owner(), session, users);
    }

    private static SessionRequest elsewhere(SessionRequest request) {
        return new SessionRequest(
                request.key(),
                request.ticket(),
                request.on(),
                request.selection(),
                true,
                request.waits(),
                request.purpose());
    }

    @Override
    public boolean isAwayFromHome(Session session) {
        return starts.isAwayFromHome(session);
    }

    @Override
    public StartOutlook outlook(SessionKey key, App app) {
        return starts.outlook(key, app);
    }

    @Override
    public boolean canStartElsewhere(App app) {
        return starts.canStartElsewhere(app);
    }

    @Override
    public Optional<Message> missingEngine(App app) {
        return starts.missingEngine(app);
    }

    @Override
    public UserChoices choices() {
        return starts.choices();
    }

    @Override
    public boolean isTooLarge(App app) {
        return starts.isTooLarge(app);
    }

    @Override
    public void cancelStart(SessionKey key, RequestId ticket) {
        starts.cancelStart(key, ticket);
    }

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        starts.leave(key, ticket);
    }
}
