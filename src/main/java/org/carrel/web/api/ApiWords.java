package org.carrel.web.api;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.DurationFormat;

/// Paths and limits of the REST interface, written once for server and client.
public final class ApiWords {
    public static final String ROOT = "/api/v1";
    public static final String APPS = ROOT + "/apps";
    public static final String TICKETS = ROOT + "/tickets";
    public static final String SESSIONS = ROOT + "/sessions";
    /// sessions that have ended
    public static final String HISTORY = ROOT + "/history";
    public static final String AUDIT = ROOT + "/audit";
    public static final String NODES = ROOT + "/nodes";
    /// machines that no node lets in any more
    public static final String SHUT_OUT = ROOT + "/shut-out";
    public static final String SERVICES = ROOT + "/services";
    /// of fronts
    public static final String CONNECTIONS = ROOT + "/connections";
    /// of rented machines
    public static final String POOLS = ROOT + "/pools";
    /// rented ones, of who asks
    public static final String MACHINES = ROOT + "/machines";
    public static final String HOMES = ROOT + "/homes";
    public static final String QUOTAS = ROOT + "/quotas";
    /// who used what
    public static final String USAGE = ROOT + "/usage";
    public static final String TIMELINE = ROOT + "/timeline";
    public static final String TROUBLES = ROOT + "/troubles";
    public static final String GUESTS = ROOT + "/guests";
    public static final String EVENTS = ROOT + "/events";
    /// what all users are told
    public static final String NOTICES = ROOT + "/notices";

    public static final String COURSES = ROOT + "/courses";
    public static final String COURSE_OPTIONS = ROOT + "/course-options";
    /// apps that users have put here
    public static final String PUBLISHED = ROOT + "/published";

    public static final String TOKENS = ROOT + "/tokens";
    public static final String SIGNED_TOKENS = ROOT + "/signed-tokens";
    /// only through the node's own socket
    public static final String INVITATIONS = ROOT + "/invitations";
    /// only through the node's own socket
    public static final String BACKUPS = ROOT + "/backups";
    /// what a machine may be
    public static final List<String> ROLES = List.of("agent", "gateway");
    public static final String OPENAPI = ROOT + "/openapi.json";
    /// who asks: name, groups, whether an administrator, and the token for unsafe requests of pages
    public static final String ME = ROOT + "/me";
    /// what one may do about oneself
    public static final String OWN_PASSWORD = ME + "/password";
    public static final String OWN_SIGN_OUTS = ME + "/sign-out-elsewhere";
    /// takes a password, for pages that then change users or make tokens
    public static final String CONFIRMATION = ROOT + "/confirmation";
    /// header in which a page returns what it got there
    public static final String CONFIRMATION_HEADER = "X-Carrel-Confirmation";
    public static final String USERS = ROOT + "/users";
    /// takes a class list
    public static final String ROSTER = ROOT + "/roster";
    public static final String INVITATION_LINKS = ROOT + "/invitation-links";
    /// links by which many become users
    public static final String OPEN_INVITATIONS = ROOT + "/open-invitations";
    /// header in which a page returns that token
    public static final String CSRF_HEADER = "X-Carrel-Token";
    public static final String PROBLEM_TYPE = "application/problem+json";

    private ApiWords() {}

    /// A duration for people, as in the server's sentences.
    public static String duration(Duration duration) {
        return DurationFormat.words(duration);
    }
}
