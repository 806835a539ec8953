package org.carrel.e2e.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Sessions of the restricted app that keep running for many rounds, while their users' rights and the app change.
final class LongSessions {
    private final Picker pick;
    private final Settings settings;
    private final Map<Account, Started> sessions = new LinkedHashMap<>();

    private record Started(String app, AppSession session) {}

    LongSessions(Picker pick, Settings settings) {
        this.pick = pick;
        this.settings = settings;
    }

    /// Prefers users without a session. Otherwise, replaces the user's previous session.
    String start(Gateway at) throws Exception {
        Picker.onlyIf(settings.state.admitsStaff());
        Account user = pick.user(
                at, it -> it.member(Account.STAFF).isGrantedAt(at) && (!sessions.containsKey(it) || pick.oneIn(8)));
        String app = settings.state.restrictedApp();
        AppSession session = AppSession.open(at, user.tokenAt(at).orElseThrow(), app);
        Started previous = sessions.put(user, new Started(app, session));
        if (previous != null && !previous.session.id().equals(session.id()))
            at.withAdminToken("DELETE", "sessions/" + previous.session.id(), Map.of());
        return "started the session %s of %s as %s on %s".formatted(session.id(), app, user, session.node());
    }

    List<String> staleRights(List<Gateway> gateways) throws Exception {
        List<String> violations = new ArrayList<>();
        for (Gateway at : gateways)
            for (Account user : sessions.keySet()) {
                Started started = sessions.get(user);
                AppSession session =
                        started.session.through(at, user.validToken().orElse(started.session.token()));
                if (!mayUse(user, started.app) && session.canRun("true"))
                    violations.add("STALE: %s works in the session %s of %s\nat %s, with %s"
                            .formatted(user, session.id(), started.app, at, settings.state));
                if (!user.member(Account.TEAM).isGranted() && session.canRun(Folders.READ_COMMAND))
                    violations.add("STALE: " + user + " reads the team's folder in the session " + session.id());
            }
        return violations;
    }

    /// A change of the audience does not reach the sessions of an app that has been renamed (ADR 84).
    private boolean mayUse(Account user, String app) {
        boolean admitsStaff = settings.state.admitsStaff() || !app.equals(settings.state.restrictedApp());
        return user.isActive()
                && (user.member(Account.ADMIN).isGranted()
                        || admitsStaff && user.member(Account.STAFF).isGranted());
    }
}
