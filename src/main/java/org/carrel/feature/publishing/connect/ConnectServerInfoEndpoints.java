package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectResponses.object;
import static org.carrel.feature.publishing.connect.ConnectResponses.ok;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.service.Publishing;

/// The Posit Connect endpoints that describe the server and the current user. Clients call them before publishing.
final class ConnectServerInfoEndpoints {
    /// The Posit Connect version that Carrel reports. Clients enable features based on this version. If a server
    /// reports 2025.06.0 or later, the Python client verifies a deployment before making it live.
    private static final String VERSION = "2025.06.0";

    private static final int USER_IDS = 100_000_000;

    private ConnectServerInfoEndpoints() {}

    static Answer.Whole settings() {
        ObjectNode settings =
                object().put("version", VERSION).put("about", "Carrel").put("execution_type", "native");
        settings.putObject("license").put("allow-apis", true);
        return ok(settings);
    }

    /// Returns the current user. The GUID is the user name, so that scripts can refer to users without looking them
    /// up.
    static Answer.Whole user(ConnectCall call, String name, boolean publishes) {
        String role = publishes ? "publisher" : "viewer";
        // The R client requires a numeric ID. The ID ends in 1, because R would format a round number as 1e+08.
        int id = Math.floorMod(name.hashCode(), USER_IDS) * 10 + 1;
        return ok(object().put("id", id)
                .put("guid", name)
                .put("username", name)
                .put("first_name", name)
                .put("last_name", "")
                .put("email", "")
                .put("user_role", call.principal().isAdmin() ? "administrator" : role)
                .put("confirmed", true)
                .put("locked", false));
    }

    /// Returns the server's application settings.
    /// @param maxBundleBytes the upload size limit, which is a Carrel extension that `carrel publish` reads
    static Answer.Whole applications(long maxBundleBytes, boolean allowsVisitors) {
        ObjectNode settings = object().put("run_as_current_user", false).put("max_bundle_bytes", maxBundleBytes);
        ArrayNode types = settings.putArray("access_types");
        for (AccessType type : AccessType.values())
            if (type != AccessType.ALL || allowsVisitors) types.add(type.word());
        return ok(settings);
    }

    /// Returns empty scheduler settings, because clients cannot choose resource limits.
    static Answer.Whole scheduler(ConnectCall call) {
        return ok(object());
    }

    static Answer.Whole runtimes(ConnectCall call, Publishing publishing) throws InterruptedException {
        String tool = List.of(call.path().group().split("/")).getLast();
        ObjectNode runtimes = object().put("api_enabled", true);
        ArrayNode installations = runtimes.putArray("installations");
        publishing
                .toolVersions(tool)
                .forEach(version -> installations.addObject().put("version", version));
        return ok(runtimes);
    }
}
