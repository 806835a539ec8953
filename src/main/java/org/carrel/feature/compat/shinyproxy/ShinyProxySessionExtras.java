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

/// Adds ShinyProxy's environment variables and container labels to sessions. Apps read the user from the variables, and
/// external tools find containers by the labels. Group names are in upper case, as in ShinyProxy.
///
/// A warm session starts without a user, so its variables and labels name none. It can still read the `X-SP-UserId` and
/// `X-SP-UserGroups` headers, which every request to a session has.
/// @param groups returns a user's groups as currently known to this node
public record ShinyProxySessionExtras(Function<Owner, Set<String>> groups) implements SessionExtras {
    private static final String LABEL_PREFIX = "openanalytics.eu/sp-";
    /// ShinyProxy's name for a user's default session of an app.
    private static final String DEFAULT_INSTANCE = "_";

    @Override
    public Pieces of(Session session, App app, String path) {
        Map<String, String> labels = new HashMap<>();
        labels.put(LABEL_PREFIX + "proxied-app", "true");
        labels.put(LABEL_PREFIX + "proxy-id", session.id().value());
        labels.put(LABEL_PREFIX + "target-id", session.id().value());
        labels.put(LABEL_PREFIX + "spec-id", app.id().value());
        labels.put(LABEL_PREFIX + "display-name", app.title());
        labels.put(
                LABEL_PREFIX + "proxy-created-timestamp",
                Long.toString(session.since().toEpochMilli()));
        labels.put(LABEL_PREFIX + "public-path", path + "/");
        labels.put(LABEL_PREFIX + "instance", session.node().value());
        String name = session.key().name();
        labels.put(LABEL_PREFIX + "app-instance", name.equals(SessionKey.DEFAULT_NAME) ? DEFAULT_INSTANCE : name);
        app.timeouts()
                .idle()
                .maxLife()
                .ifPresent(life ->
                        labels.put(LABEL_PREFIX + "max-lifetime", Long.toString(Math.max(1, life.toMinutes()))));
        Map<String, String> variables = new HashMap<>();
        // Each user of a shared session has a different path, which is passed in X-Forwarded-Prefix instead.
        if (app.launching().seats() == 1) variables.put("SHINYPROXY_PUBLIC_PATH", path + "/");
        Owner user = session.owner();
        if (!(user instanceof UserId)) return new Pieces(variables, labels);
        String groups = String.join(",", new TreeSet<>(groups().apply(user))).toUpperCase(Locale.ROOT);
        labels.put(LABEL_PREFIX + "user-id", user.value());
        labels.put(LABEL_PREFIX + "user-groups", groups);
        variables.put("SHINYPROXY_USERNAME", user.value());
        variables.put("SHINYPROXY_USERGROUPS", groups);
        return new Pieces(variables, labels);
    }
}
