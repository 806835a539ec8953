package org.carrel.session;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Feed;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.sharing.SharingAnswer;

/// The authority over sessions, here or on another node.
public interface Sessions {
    /// Stages of a start, the present one first, until the session is ready or ended.
    Feed<Progress> watch(SessionId id);

    /// Stops a session in the manner of its kind. Returns at once; twice is harmless.
    /// @return the session as it now is; empty when there is none
    Optional<Session> stop(SessionId id, End because) throws InterruptedException;

    /// "Keep it running": counts as use, now.
    Optional<Session> extend(SessionId id, Owner by) throws InterruptedException;

    /// Changes who may use a session beside its owner.
    /// @param by who wants it
    SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException;

    /// @param lines at most 10,000
    List<String> log(SessionId id, int lines) throws InterruptedException;

    /// @return the usual time from begin to ready of this session's app, when it has been started before
    Optional<Duration> usualStart(SessionKey key);
}
