package org.carrel.auth.identity;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.session.SessionId;

/// Single-use codes that sign a portal user in to a session's own host name (the session origin).
///
/// All gateways store and redeem a session's codes on the node that runs the session. A code therefore works through
/// any gateway, but only once.
public interface HandOverCodes {
    /// Issues a code.
    /// @param challenge the base64url SHA-256 of a secret that only the browser has
    /// @param sealed the user's identity in a form that the storing node cannot alter, at most 3,000 characters
    /// @return a code that is valid for 60 seconds, or empty if the session does not exist or the challenge is
    ///     malformed
    /// @throws IOException if the session's node does not respond
    Optional<String> issue(SessionId session, String challenge, String sealed) throws IOException, InterruptedException;

    /// Redeems a code. The code is consumed even if the attempt fails.
    /// @param challenge the challenge computed from the browser's secret
    /// @return the sealed identity, or empty if the code does not match the session and the browser
    /// @throws IOException if the session's node does not respond
    Optional<String> redeem(SessionId session, String code, String challenge) throws IOException, InterruptedException;
}
