package org.carrel.session;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.cluster.SharingAnswer;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// The operations on existing sessions, whether they run on this node or on another.
public interface Sessions {
    /// Reports the progress of a starting session. The feed begins with the current stage, and continues until the
    /// session is ready or has ended.
    Feed<Progress> watch(SessionId id);

    /// Stops a session, using the stop procedure of its app kind. The call is idempotent and does not wait for the
    /// session to exit.
    /// @return the updated session, or empty if the session does not exist
    Optional<Session> stop(SessionId id, End reason) throws InterruptedException;

    /// Resets the session's idle time. Called when the user chooses to keep the session running.
    Optional<Session> extend(SessionId id, Owner by) throws InterruptedException;

    /// Changes who may use a session in addition to its owner.
    /// @param by the user who requests the change
    SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException;

    /// Returns the last lines of the session's log.
    /// @param lines the number of lines, at most 10,000
    List<String> log(SessionId id, int lines) throws InterruptedException;

    /// Returns how long the session's app typically takes to become ready, or empty if the app has not been started
    /// before.
    Optional<Duration> typicalStartTime(SessionKey key);
}
