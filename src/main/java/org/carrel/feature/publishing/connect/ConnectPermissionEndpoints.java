package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectCall.text;
import static org.carrel.feature.publishing.connect.ConnectResponses.object;
import static org.carrel.feature.publishing.connect.ConnectResponses.ok;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// The Posit Connect endpoints with which scripts manage an app's owners and viewers. The name of a user or group
/// serves as its GUID.
record ConnectPermissionEndpoints(Publishing publishing) {
    private enum Level {
        OWNER("user", "owner"),
        VIEWER("user", "viewer"),
        GROUP("group", "viewer");

        private final String type;
        private final String role;

        Level(String type, String role) {
            this.type = type;
            this.role = role;
        }
    }

    private record Grant(Level level, String name) {
        /// Returns an ID that is unique to the user or group and is safe to use in a URL path.
        String id() {
            return level.type + "-" + HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
        }

        ObjectNode toJson(PublishedApp app) {
            return object().put("id", id())
                    .put("content_guid", app.guid())
                    .put("principal_guid", name)
                    .put("principal_type", level.type)
                    .put("role", level.role);
        }
    }

    Answer.Whole list(ConnectCall call) throws PublishRefusal {
        PublishedApp app = publishing.find(call.principal(), call.resourceId());
        return ok(grants(app).map(it -> it.toJson(app)).toList());
    }

    /// Grants a role to a user or group, replacing any previous role.
    Answer.Whole grant(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        Grant requested = parseGrant(call.json());
        PublishedApp app = publishing.find(call.principal(), call.resourceId());
        Stream<Grant> others = without(app, requested.id());
        saveGrants(call, app, Stream.concat(others, Stream.of(requested)).toList());
        return ok(requested.toJson(app));
    }

    Answer.Whole revoke(ConnectCall call) throws PublishRefusal, InterruptedException {
        PublishedApp app = publishing.find(call.principal(), call.resourceId());
        List<Grant> remaining = without(app, call.path().group(2)).toList();
        if (remaining.size() == grants(app).count()) throw new PublishRefusal(404, "permission not found for this app");
        saveGrants(call, app, remaining);
        return ok(object());
    }

    private static Grant parseGrant(JsonNode body) throws PublishRefusal {
        for (Level level : Level.values())
            if (level.type.equals(text(body, "principal_type")) && level.role.equals(text(body, "role")))
                return new Grant(level, text(body, "principal_guid"));
        throw PublishRefusal.badRequest("principal_type and role: a user's role must be 'viewer'"
                + " or 'owner', and a group's role must be 'viewer'");
    }

    private static Stream<Grant> without(PublishedApp app, String id) {
        return grants(app).filter(it -> !it.id().equals(id));
    }

    private static Stream<Grant> grants(PublishedApp app) {
        Permissions current = app.permissions();
        return Stream.of(
                        grants(Level.OWNER, current.owners()),
                        grants(Level.VIEWER, current.users()),
                        grants(Level.GROUP, current.groups()))
                .flatMap(it -> it);
    }

    private static Stream<Grant> grants(Level level, Collection<?> named) {
        return named.stream().map(Object::toString).sorted().map(name -> new Grant(level, name));
    }

    private void saveGrants(ConnectCall call, PublishedApp app, List<Grant> grants)
            throws PublishRefusal, InterruptedException {
        Permissions next;
        try {
            next = new Permissions(
                    users(grants, Level.OWNER),
                    app.permissions().everybody(),
                    users(grants, Level.VIEWER),
                    names(grants, Level.GROUP).collect(Collectors.toSet()));
        } catch (IllegalArgumentException invalid) {
            throw PublishRefusal.badRequest(String.valueOf(invalid.getMessage()));
        }
        publishing.permit(call.requester(), app, next);
    }

    private static Set<UserId> users(List<Grant> grants, Level level) {
        return names(grants, level).map(UserId::new).collect(Collectors.toSet());
    }

    private static Stream<String> names(List<Grant> grants, Level level) {
        return grants.stream().filter(it -> it.level() == level).map(Grant::name);
    }
}
