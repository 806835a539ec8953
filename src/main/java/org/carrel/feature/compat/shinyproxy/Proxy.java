package org.carrel.feature.compat.shinyproxy;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.List;
import java.util.Map;
import org.carrel.web.api.SessionInfo;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.SessionKey;
import org.jspecify.annotations.Nullable;

/// A session, as ShinyProxy showed one.
/// @param status           `New | Up | Stopping | Stopped`
/// @param startupTimestamp in milliseconds since 1970; the time it was asked for, 0 until it is up
/// @param containers       always empty: what a session runs in is nobody's business here
/// @param targetId         for `/api/route/<targetId>/`; the same as `id`
@JsonPropertyOrder({
    "id",
    "status",
    "startupTimestamp",
    "createdTimestamp",
    "userId",
    "specId",
    "displayName",
    "containers",
    "targetId",
    "runtimeValues"
})
record Proxy(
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

    /// @param titles of apps the asker may start, by id
    static Proxy of(SessionInfo session, Map<String, String> titles) {
        String title = titles.getOrDefault(session.app(), session.app());
        String status = switch (session.state()) {
            case "ready" -> UP;
            case "draining" -> "Stopping";
            case "ended" -> STOPPED;
            default -> "New";
        };
        long since = session.since().toEpochMilli();
        String instance = session.name().equals(SessionKey.DEFAULT_NAME) ? "_" : session.name();
        return new Proxy(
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
                        Addresses.SESSIONS + session.id() + "/",
                        "SHINYPROXY_APP_INSTANCE",
                        instance));
    }

    /// What isn't there, has stopped.
    static Proxy stopped(String id) {
        return new Proxy(id, STOPPED, 0, 0, null, null, null, List.of(), null, Map.of());
    }

    boolean isMoving() {
        return !status.equals(UP) && !status.equals(STOPPED);
    }
}
