package org.carrel.server;

import java.util.HashMap;
import java.util.Map;
import org.carrel.base.http.client.ProxyVariables;
import org.carrel.config.Settings.ProxySharing;
import org.carrel.domain.app.App;
import org.carrel.session.SessionExtras;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives sessions the machine's HTTP proxy, so that R, pip and Git can reach their repositories.
record SessionProxy(Map<String, String> variables) {
    private static final Logger log = LoggerFactory.getLogger(SessionProxy.class);

    /// @param environment Carrel's own variables
    static SessionProxy of(ProxySharing sharing, Map<String, String> environment) {
        ProxyVariables machine = ProxyVariables.of(environment);
        ProxyVariables shared = switch (sharing) {
            case NONE -> ProxyVariables.of(Map.of());
            case ANONYMOUS -> machine.withoutPasswords();
            case ALL -> machine;
        };
        if (sharing == ProxySharing.ANONYMOUS && !shared.equals(machine))
            log.warn("sessions do not get the HTTP proxy, because its URL contains a password"
                    + " next=\"to let every user read the password, set sessions.http-proxy to all\"");
        return new SessionProxy(shared.exceptForLoopback().values());
    }

    SessionExtras addTo(SessionExtras others) {
        if (variables.isEmpty()) return others;
        return (session, app, path) -> {
            SessionExtras.Pieces pieces = others.of(session, app, path);
            Map<String, String> all = new HashMap<>(variablesFor(app));
            all.putAll(pieces.environment());
            return new SessionExtras.Pieces(all, pieces.labels(), pieces.accessToken());
        };
    }

    Map<String, String> variablesFor(App app) {
        // An engine's machines can be in another network.
        if (app.runsOnEngine()) return Map.of();
        Map<String, String> given = new HashMap<>(variables);
        // Programs disagree on which spelling comes first, so the app's variable replaces both.
        given.keySet().removeIf(name -> app.environment().keySet().stream().anyMatch(name::equalsIgnoreCase));
        return given;
    }
}
