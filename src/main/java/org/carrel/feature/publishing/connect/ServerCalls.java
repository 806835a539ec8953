package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectAnswers.object;
import static org.carrel.feature.publishing.connect.ConnectAnswers.ok;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.carrel.base.http.Answer;

/// What clients ask about the server and their user before they publish.
final class ServerCalls {
    /// Clients switch features on by it: from this one Python tries a version before users get it.
    private static final String VERSION = "2025.06.0";

    private static final int USER_IDS = 100_000_000;

    private ServerCalls() {}

    static Answer.Whole settings() {
        ObjectNode settings =
                object().put("version", VERSION).put("about", "Carrel").put("execution_type", "native");
        settings.putObject("license").put("allow-apis", true);
        return ok(settings);
    }

    /// A user's GUID is their name, so that scripts can name people without looking them up.
    static Answer.Whole user(ConnectCall call) {
        String name = call.who().user().value();
        // R wants a number, and would write one that ends in zeros as 1e+08
        int id = Math.floorMod(name.hashCode(), USER_IDS) * 10 + 1;
        return ok(object().put("id", id)
                .put("guid", name)
                .put("username", name)
                .put("first_name", name)
                .put("last_name", "")
                .put("email", "")
                .put("user_role", call.who().isAdmin() ? "administrator" : "publisher")
                .put("confirmed", true)
                .put("locked", false));
    }

    /// @param maxBundleBytes not one of Connect's fields; `carrel publish` reads it
    static Answer.Whole applications(long maxBundleBytes) {
        ObjectNode settings = object().put("run_as_current_user", false).put("max_bundle_bytes", maxBundleBytes);
        settings.putArray("access_types").add("acl").add("logged_in");
        return ok(settings);
    }

    /// No limits that a client could choose within.
    static Answer.Whole scheduler(ConnectCall call) {
        return ok(object());
    }

    /// Machines differ in what they have, so none is promised: a deploy that finds no R or Python that fits says which
    /// there are.
    static Answer.Whole runtimes(ConnectCall call) {
        ObjectNode runtimes = object().put("api_enabled", true);
        runtimes.putArray("installations");
        return ok(runtimes);
    }
}
