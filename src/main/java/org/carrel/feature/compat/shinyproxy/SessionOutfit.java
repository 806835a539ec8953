package org.carrel.feature.compat.shinyproxy;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.SessionExtras;

/// The variables by which apps for ShinyProxy know their user, and the labels by which tools beside it found its
/// containers; groups in capitals, as there. A session that waits for a user names none: its user is in the headers
/// `X-SP-UserId` and `X-SP-UserGroups` of each request, as in all sessions.
/// @param groups of a user, as this node knows them now
public record SessionOutfit(Function<Owner, Set<String>> groups) implements SessionExtras {
    private static final String LABEL = "openanalytics.eu/sp-";
    /// how the first instance of an app is called there
    private static final String UNNAMED = "_";

    @Override
    public Pieces of(Session session, App app, String path) {
        Map<String, String> labels = new HashMap<>();
        labels.put(LABEL + "proxied-app", "true");
        labels.put(LABEL + "proxy-id", session.id().value());
        labels.put(LABEL + "target-id", session.id().value());
        labels.put(LABEL + "spec-id", app.id().value());
        labels.put(LABEL + "display-name", app.title());
        labels.put(
                LABEL + "proxy-created-timestamp", Long.toString(session.since().toEpochMilli()));
        labels.put(LABEL + "public-path", path + "/");
        labels.put(LABEL + "instance", session.node().value());
        String name = session.key().name();
        labels.put(LABEL + "app-instance", name.equals(SessionKey.DEFAULT_NAME) ? UNNAMED : name);
        app.idle()
                .maxLife()
                .ifPresent(life -> labels.put(LABEL + "max-lifetime", Long.toString(Math.max(1, life.toMinutes()))));
        Map<String, String> variables = new HashMap<>();
        // who shares a session comes by a path of their own: that is in X-Forwarded-Prefix
        if (app.launching().seats() == 1) variables.put("SHINYPROXY_PUBLIC_PATH", path + "/");
        Owner user = session.owner();
        if (!(user instanceof UserId)) return new Pieces(variables, labels);
        String groups = String.join(",", new TreeSet<>(groups().apply(user))).toUpperCase(Locale.ROOT);
        labels.put(LABEL + "user-id", user.value());
        labels.put(LABEL + "user-groups", groups);
        variables.put("SHINYPROXY_USERNAME", user.value());
        variables.put("SHINYPROXY_USERGROUPS", groups);
        return new Pieces(variables, labels);
    }
}
