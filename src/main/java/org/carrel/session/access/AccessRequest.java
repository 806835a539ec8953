package org.carrel.session.access;

import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;

/// A user's request to connect to a session.
public record AccessRequest(SessionId session, Principal by, Traffic kind) {
    public enum Traffic {
        HTTP,
        WEBSOCKET,
        TCP
    }
}
