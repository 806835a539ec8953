package org.carrel.tools.importers;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.tools.importers.ShinyServerParser.Directive;

/// The notes shown for Shiny Server directives that are not imported, or are imported only in part.
final class ShinyServerAdvice {
    static final String NO_LIST = "apps have new URLs (/app/NAME). Anonymous visitors do not see a list of apps. Give"
            + " your visitors the new links, or redirect the old URLs in a reverse proxy";
    static final String FRAMES = "other sites can embed an app only if they are listed in the app's `embed` setting";
    static final String ERRORS = "users now see an app's full R error messages; to hide the messages as Shiny"
            + " Server did, set `options(shiny.sanitize.errors = TRUE)` in the app";

    private static final String LOGS = "was not imported. Use `carrel logs` to view a session's output";
    private static final String SOCKJS = "is not supported: pages always connect to their app with WebSockets";
    private static final String HOMES =
            "was not imported. To keep serving an app from a user's home directory, add the app to"
                    + " the `apps` section. Other accounts must be able to read the app's directory";
    private static final String SIGN_IN =
            "was not imported. Add users with `carrel user add NAME`, or set up sign-in.providers";

    /// The directives for which this class has no note. Each of them is imported, is irrelevant to Carrel, or gets
    /// its note from the code that converts it.
    private static final Set<String> HANDLED = Set.of(
            "server",
            "location",
            "site_dir",
            "app_dir",
            "listen",
            "server_name",
            "app_init_timeout",
            "app_session_timeout",
            "simple_scheduler",
            "reconnect",
            "frame_options",
            "required_user",
            "required_group",
            "auth_none",
            "application",
            "socket_dir",
            "license_type",
            "http_allow_compression");

    private static final Map<String, String> ADVICE = Map.ofEntries(
            Map.entry(
                    "run_as",
                    "was not imported: Carrel chooses the account itself. When Carrel is started as root, each"
                            + " session runs as a"
                            + " separate system user with read-only access to the app's files"),
            Map.entry("log_dir", LOGS),
            Map.entry("preserve_logs", LOGS),
            Map.entry("log_file_mode", LOGS),
            Map.entry("log_as_user", LOGS),
            Map.entry(
                    "access_log",
                    "was not imported. The closest equivalent is the audit log, which records who"
                            + " started each session"),
            Map.entry("user_dirs", HOMES),
            Map.entry("user_apps", HOMES),
            Map.entry("members_of", HOMES),
            Map.entry("redirect", "was not imported. Set up the redirect in a reverse proxy"),
            Map.entry(
                    "app_idle_timeout",
                    "was not imported. In Carrel, the R process stops one minute after the last visitor"
                            + " leaves. To keep a process ready, set `warm: {min-free: 1}` for the app"),
            Map.entry("http_keepalive_timeout", "was not imported: use limits.keep-alive instead"),
            Map.entry("sockjs_heartbeat_delay", SOCKJS),
            Map.entry("sockjs_disconnect_delay", SOCKJS),
            Map.entry("disable_websockets", SOCKJS + "; reverse proxies must allow WebSocket connections"),
            Map.entry("disable_protocols", SOCKJS + "; reverse proxies must allow WebSocket connections"),
            Map.entry("google_analytics_id", "is not supported. Add the tracking tag to the app's own page"),
            Map.entry("template_dir", "is not supported: Carrel's pages cannot be replaced with templates"),
            Map.entry(
                    "bookmark_state_dir", "was not imported: bookmarks saved by Shiny Server are not moved to Carrel"),
            Map.entry(
                    "allow_app_override",
                    "is not supported: Carrel does not read"
                            + " .shiny_app.conf; put those settings in the `apps` section"),
            Map.entry("python", "was not imported. Specify the Python interpreter in the app's `command` setting"),
            Map.entry(
                    "utilization_scheduler",
                    "was imported, but its load factor was ignored. Carrel starts a new R"
                            + " process only when all running R processes have reached their user limit"),
            Map.entry(
                    "ssl",
                    "was not imported. To use HTTPS, set `tls: {certificate: FILE, key:"
                            + " FILE}` with PEM files, and set `listen: 0.0.0.0:443`"),
            Map.entry("admin", "is not needed: administrators can see all sessions in the portal"),
            Map.entry("directory_index", NO_LIST),
            Map.entry("sanitize_errors", ERRORS));

    /// The directives that match Carrel's behavior when they are off, and then need no note.
    private static final Set<String> OFF_IN_CARREL = Set.of(
            "directory_index",
            "sanitize_errors",
            "disable_websockets",
            "allow_app_override",
            "preserve_logs",
            "log_as_user");

    /// The names of all known directives.
    static final Set<String> NAMES =
            Stream.concat(HANDLED.stream(), ADVICE.keySet().stream()).collect(Collectors.toUnmodifiableSet());

    private ShinyServerAdvice() {}

    /// Returns the note for a directive as a complete sentence, or empty if no note is needed.
    static Optional<String> of(Directive directive) {
        String name = directive.name();
        if (HANDLED.contains(name) || matchesCarrel(directive)) return Optional.empty();
        if (name.startsWith("auth_")) return Optional.of(name + " " + SIGN_IN);
        String advice = ADVICE.get(name);
        if (advice == null)
            return Optional.of(
                    SettingsTree.forDisplay(name) + " was not imported: it is not a documented Shiny Server directive");
        boolean whole = List.of(NO_LIST, ERRORS).contains(advice);
        return Optional.of(whole ? advice : name + " " + advice);
    }

    private static boolean matchesCarrel(Directive directive) {
        return OFF_IN_CARREL.contains(directive.name()) && !isOn(directive)
                || directive.is("app_idle_timeout") && directive.first().matches("[1-9]|[1-5]\\d|60");
    }

    /// Returns whether a boolean directive is on. A directive without an argument is on.
    static boolean isOn(Directive directive) {
        return !List.of("off", "false", "no").contains(directive.first().toLowerCase(Locale.ROOT));
    }
}
