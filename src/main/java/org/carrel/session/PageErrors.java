package org.carrel.session;

import java.util.Optional;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.SessionId;

/// Looks up the errors that occurred on the web pages of any session in the cluster. Errors are kept as long as the
/// session history. Lookups never block.
@FunctionalInterface
public interface PageErrors {
    Optional<PageError> of(SessionId session);
}
