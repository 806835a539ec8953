package org.carrel.feature.publishing.connect;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.web.rest.ApiCall;

/// Builds JSON responses in the format that Posit Connect clients expect.
final class ConnectResponses {
    private static final int NEVER_BUILT = 0;
    private static final int BUILT = 2;

    private ConnectResponses() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static Answer.Whole ok(Object value) {
        return ApiCall.json(200, value);
    }

    /// Builds an error response. Clients display the message, and recognize error code 30 as an invalid API key.
    static Answer.Whole error(int status, String message) {
        int code = switch (status) {
            case 401 -> 30;
            case 403 -> 22;
            case 404 -> 4;
            case 409 -> 26;
            default -> 1;
        };
        return error(status, code, message);
    }

    static Answer.Whole error(int status, int code, String message) {
        return ApiCall.json(status, object().put("code", code).put("error", message));
    }

    static ObjectNode content(PublishedApp app, String portal) {
        Optional<AppVersion> live = app.history().live();
        return common(app, portal)
                .put("id", Integer.toString(app.id()))
                // Report only the live version's mode, so that a failed deployment does not lock the app to one kind.
                .put("app_mode", live.map(it -> it.requirements().mode()).orElse("unknown"))
                .put("bundle_id", live.map(it -> Integer.toString(it.id())).orElse(null))
                .put("access_type", AccessType.of(app).word())
                .put("owner_guid", app.publisher().value())
                .put("locked", false)
                .put("content_url", contentUrl(app, portal));
    }

    static ObjectNode application(PublishedApp app, String portal) {
        return common(app, portal)
                .put("id", app.id())
                .put("bundle_id", app.history().live().map(AppVersion::id).orElse(null))
                .put("owner_username", app.publisher().value())
                .put("build_status", app.history().live().isPresent() ? BUILT : NEVER_BUILT)
                .put("url", contentUrl(app, portal));
    }

    /// Returns the app fields that the `content` and `application` responses share. The creation time and the
    /// deployment time are always set, because the R client cannot list apps without them.
    private static ObjectNode common(PublishedApp app, String portal) {
        Instant deployed = app.history().deployments().stream()
                .filter(Deployment::succeeded)
                .map(Deployment::at)
                .findFirst()
                .orElse(app.created());
        return object().put("guid", app.guid())
                .put("name", app.names().name())
                .put("title", app.names().title())
                .put("description", app.description())
                .put("created_time", time(app.created()))
                .put("last_deployed_time", time(deployed))
                .put("dashboard_url", dashboardUrl(app, portal));
    }

    static ObjectNode bundle(PublishedApp app, AppVersion version) {
        Optional<AppVersion> live = app.history().live();
        return object().put("id", Integer.toString(version.id()))
                .put("content_guid", app.guid())
                .put("created_by", version.by().value())
                .put("created_time", time(version.at()))
                .put("size", version.bytes())
                .put("active", live.filter(it -> it.id() == version.id()).isPresent());
    }

    /// Returns the URL of the app's page in the portal. Clients append `/access`, `/logs` or `/draft/ID` to the
    /// URL. A trailing `#` turns that suffix into a fragment, so every variant opens the same page.
    static String dashboardUrl(PublishedApp app, String portal) {
        return portal + "/published/" + app.guid() + "#";
    }

    private static String contentUrl(PublishedApp app, String portal) {
        return portal + "/content/" + app.guid() + "/";
    }

    private static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
