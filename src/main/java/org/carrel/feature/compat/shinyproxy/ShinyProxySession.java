package org.carrel.feature.compat.shinyproxy;

import java.util.List;
import java.util.Map;
import org.carrel.api.SessionInfo;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.SessionKey;
import org.jspecify.annotations.Nullable;

/// A session in ShinyProxy's JSON format.
/// @param status one of `New | Up | Stopping | Stopped`
/// @param startupTimestamp if the status is `Up`, the time of the start request in epoch milliseconds. Otherwise 0
/// @param containers always empty, because this API does not reveal how a session is run
/// @param targetId the same value as `id`, for use in `/api/route/<targetId>/`
record ShinyProxySession(
        String id,
        String status,
        long startupTimestamp,
        long createdTimestamp,
        @Nullable String userId,
        @Nullable String specId,
        @Nullable String displayName,
        List<Object> containers,
        @Nullable String targetId,
        Map<String, Object> runtimeValues) {
    static final String UP = "Up";
    static final String STOPPED = "Stopped";

    /// Converts a Carrel session.
    /// @param titles the titles of the apps that the caller may start, by app ID
    static ShinyProxySession of(SessionInfo session, Map<String, String> titles) {
        String title = titles.getOrDefault(session.app(), session.app());
        String status = switch (session.state()) {
            case "ready" -> UP;
            case "draining" -> "Stopping";
            case "ended" -> STOPPED;
            default -> "New";
        };
        long since = session.since().toEpochMilli();
        String instance = session.name().equals(SessionKey.DEFAULT_NAME) ? "_" : session.name();
        return new ShinyProxySession(
                session.id(),
                status,
                status.equals(UP) ? since : 0,
                since,
                session.owner(),
                session.app(),
                title,
                List.of(),
                session.id(),
                Map.of(
                        "SHINYPROXY_DISPLAY_NAME",
                        title,
                        "SHINYPROXY_CREATED_TIMESTAMP",
                        Long.toString(since),
                        "SHINYPROXY_PUBLIC_PATH",
                        Addresses.SESSION_PREFIX + session.id() + "/",
                        "SHINYPROXY_APP_INSTANCE",
                        instance));
    }

    /// Returns the representation of an unknown session, which is reported as stopped.
    static ShinyProxySession stopped(String id) {
        return new ShinyProxySession(id, STOPPED, 0, 0, null, null, null, List.of(), null, Map.of());
    }

    boolean isInTransition() {
        return !status.equals(UP) && !status.equals(STOPPED);
    }
}
