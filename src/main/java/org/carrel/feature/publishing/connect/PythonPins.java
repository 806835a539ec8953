package org.carrel.feature.publishing.connect;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;

/// The responses that differ for pins for Python. None of them grants access. Source: `rsconnect/api.py`,
/// `rsconnect/fs.py` and `boards.py` in pins 0.9.
final class PythonPins {
    /// The error code from which the package learns that the live version cannot be deleted.
    private static final int LIVE_VERSION_CODE = 75;

    private PythonPins() {}

    /// The package sends the default `User-Agent` of Requests. Publishing clients send their own names.
    private static boolean isClient(ConnectCall call) {
        return call.request().head().header("User-Agent").orElse("").startsWith("python-requests/");
    }

    /// Returns the user in a search for `USER/NAME`.
    static Optional<String> searchedPublisher(ConnectCall call) {
        Map<String, String> query = call.request().parameters();
        return Optional.ofNullable(query.get("owner_guid")).filter(_ -> isClient(call) && query.containsKey("name"));
    }

    /// Returns the versions to list. COMPAT(0.10.0): The package ignores `active` and orders versions by ID, so it must
    /// not see a draft, a version that was rolled back, or a random ID of Carrel 0.10.0 that is out of order.
    static List<AppVersion> listedVersions(ConnectCall call, PublishedApp app) {
        if (!isClient(call) || !app.isPin()) return app.history().versions();
        List<AppVersion> listed = new ArrayList<>(List.of(app.history().live().orElseThrow()));
        for (AppVersion version : app.history().versions())
            if (version.number() < listed.getLast().number()
                    && version.id() < listed.getLast().id()
                    && app.audienceMayRead(version)) listed.add(version);
        return listed;
    }

    static Answer.Whole liveVersionRefusal(ConnectCall call) {
        String message = "the live version of a pin cannot be deleted; delete the pin instead";
        return isClient(call)
                ? ConnectResponses.error(400, LIVE_VERSION_CODE, message)
                : ConnectResponses.error(400, message);
    }

    /// Returns the response to a deletion. The package treats any JSON as a failure.
    static Answer.Whole deleted(ConnectCall call, PublishedApp app) {
        return isClient(call) && (app.isPin() || app.history().live().isEmpty())
                ? Answer.text(200, "")
                : ConnectResponses.ok(ConnectResponses.object());
    }
}
