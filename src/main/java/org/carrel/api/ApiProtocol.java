package org.carrel.api;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/// Defines the paths and other constants of the REST API that the server and the client share.
public final class ApiProtocol {
    public static final String ROOT = "/api/v1";
    public static final String APPS = ROOT + "/apps";
    public static final String TICKETS = ROOT + "/tickets";
    public static final String SESSIONS = ROOT + "/sessions";
    /// Lists the sessions that have ended.
    public static final String JOBS = ROOT + "/jobs";
    public static final String APP_TITLES = ROOT + "/app-titles";
    public static final String HISTORY = ROOT + "/history";
    public static final String AUDIT = ROOT + "/audit";
    public static final String NODES = ROOT + "/nodes";
    /// Lists the nodes whose cluster membership was revoked. The rest of the cluster refuses their connections.
    public static final String REVOKED_NODES = ROOT + "/shut-out";
    public static final String SERVICES = ROOT + "/services";
    /// The path for home directories. The homes feature serves it, but the constant is declared here because
    /// `carrel start` also needs it.
    public static final String HOMES = ROOT + "/homes";
    public static final String QUOTAS = ROOT + "/quotas";
    public static final String TIMELINE = ROOT + "/timeline";
    public static final String ALERTS = ROOT + "/troubles";
    public static final String GUESTS = ROOT + "/guests";
    public static final String EVENTS = ROOT + "/events";

    public static final String TOKENS = ROOT + "/tokens";
    public static final String SIGNED_TOKENS = ROOT + "/signed-tokens";
    /// Creates invitations for new nodes. Available only on the node's local socket.
    public static final String INVITATIONS = ROOT + "/invitations";
    public static final String OPEN_INVITATIONS = ROOT + "/open-invitations";
    /// The roles that a node can have.
    public static final List<String> ROLES = List.of("agent", "gateway");
    public static final String OPENAPI = ROOT + "/openapi.json";
    /// Returns the caller's name, groups, administrator status and CSRF token.
    public static final String ME = ROOT + "/me";
    /// Changes the caller's own password.
    public static final String OWN_PASSWORD = ME + "/password";
    public static final String OWN_SIGN_OUTS = ME + "/sign-out-elsewhere";
    /// Re-authenticates the caller with a password. A portal page must do this before it changes users or creates
    /// API tokens.
    public static final String CONFIRMATION = ROOT + "/confirmation";
    /// The request header that proves re-authentication. Its value is the token that the `CONFIRMATION` endpoint
    /// returned.
    public static final String CONFIRMATION_HEADER = "X-Carrel-Confirmation";
    public static final String USERS = ROOT + "/users";
    /// Applies one operation to many rows (ADR 156).
    public static final String BATCH = ROOT + "/batch";
    /// Like `BATCH`, for a client that sends an administrator's password instead of a token.
    public static final String PASSWORD_BATCH = BATCH + "/with-password";
    /// The header in which a page sends its CSRF token.
    public static final String CSRF_HEADER = "X-Carrel-Token";
    public static final String PROBLEM_TYPE = "application/problem+json";

    private ApiProtocol() {}

    /// Returns a time zone ID that browsers accept. Browsers do not accept `Z` or `GMT+02:00`.
    public static String zoneId(ZoneId zone) {
        if (!(zone.normalized() instanceof ZoneOffset offset)) return zone.getId();
        return offset.equals(ZoneOffset.UTC) ? "UTC" : offset.getId();
    }
}
