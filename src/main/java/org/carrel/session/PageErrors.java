package org.carrel.session;

import java.util.Optional;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.SessionId;

/// The page errors of all sessions in the cluster, for as long as the session history is kept. Never blocks.
@FunctionalInterface
public interface PageErrors {
    Optional<PageError> of(SessionId session);
}
