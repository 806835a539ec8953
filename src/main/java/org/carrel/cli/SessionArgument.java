package org.carrel.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;
import org.carrel.api.SessionInfo;
import org.carrel.domain.session.ServiceKeys;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Resolves a command-line argument, which is a session ID or an app name, to a session.
final class SessionArgument {
    private static final Pattern ID = Pattern.compile("[a-z2-7]{16}");

    @Parameters(
            paramLabel = "ID|APP",
            description = "Session ID, or the app name if you have only one session of that app.")
    String idOrApp = "";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Session name, if you have several sessions of the app.")
    Optional<String> name = Optional.empty();

    SessionInfo find(ApiClient client, boolean isForLog) throws IOException, CommandException {
        return find(client, idOrApp, name, isForLog);
    }

    /// Returns the session that the argument identifies.
    /// @param idOrApp a session ID or an app name
    /// @param name the session name, which selects among several sessions of the same app
    /// @param isForLog whether to fall back to a process of a published API, and then to an ended session or job
    static SessionInfo find(ApiClient client, String idOrApp, Optional<String> name, boolean isForLog)
            throws IOException, CommandException {
        if (ID.matcher(idOrApp).matches()) {
            Optional<SessionInfo> byId = byId(client, ApiProtocol.SESSIONS, idOrApp);
            if (byId.isPresent()) return byId.get();
        }
        if (!idOrApp.matches("[a-zA-Z0-9_-]{1,64}"))
            throw new CommandException(
                    ExitCode.USAGE, "\"" + Formatting.clean(idOrApp) + "\" is not a valid session ID or app name.");
        List<SessionInfo> sessions = client
                .list(
                        ApiProtocol.SESSIONS + "?app=" + idOrApp + (client.isLocal() ? "&all=true" : ""),
                        SessionInfo.class)
                .stream()
                // An app's name alone means the editor, never one of its jobs.
                .filter(session ->
                        name.isEmpty() ? session.job() == null : session.name().equals(name.get()))
                .toList();
        // If a session on an unreachable node has been replaced, select the replacement.
        List<SessionInfo> live = sessions.stream()
                .filter(session -> !session.state().equals("ended"))
                .filter(session -> session.silentSince() == null || session.successor() == null)
                .toList();
        if (live.size() > 1) throw new CommandException(ExitCode.USAGE, ambiguityMessage(idOrApp, live));
        if (live.size() == 1) return live.getFirst();
        Optional<SessionInfo> document = document(client, idOrApp);
        if (document.isPresent()) return document.get();
        if (isForLog) {
            Optional<SessionInfo> process = name.isEmpty() ? apiProcess(client, idOrApp) : Optional.empty();
            if (process.isPresent()) return process.get();
            if (!sessions.isEmpty()) return sessions.getFirst();
            Optional<SessionInfo> job =
                    ID.matcher(idOrApp).matches() ? byId(client, ApiProtocol.JOBS, idOrApp) : Optional.empty();
            if (job.isPresent()) return job.get();
        }
        throw new CommandException(
                ExitCode.NOT_FOUND,
                "You have no session of the app " + idOrApp + ". To list your sessions, run: carrel sessions");
    }

    /// A script that has started a document may go on to extend or stop it, although no session is listed.
    private static Optional<SessionInfo> document(ApiClient client, String app) throws IOException {
        try {
            String id = client.get(ApiProtocol.APPS + "/" + app, AppInfo.class).documentId();
            return id == null ? Optional.empty() : byId(client, ApiProtocol.SESSIONS, id);
        } catch (ApiException error) {
            if (error.status() == 404) return Optional.empty();
            throw error;
        }
    }

    /// Returns the only running process of a published API, or its newest process if all have ended.
    private static Optional<SessionInfo> apiProcess(ApiClient client, String app) throws IOException, CommandException {
        List<SessionInfo> processes =
                client.list(ApiProtocol.SESSIONS + "?app=" + app + "&all=true", SessionInfo.class).stream()
                        .filter(it -> ServiceKeys.isApiProcess(it.owner(), it.app(), it.name()))
                        .toList();
        List<SessionInfo> live =
                processes.stream().filter(it -> !it.state().equals("ended")).toList();
        if (live.size() > 1)
            throw new CommandException(
                    ExitCode.USAGE,
                    "The API " + app + " has several processes: "
                            + live.stream()
                                    .map(it -> Formatting.clean(it.id() + " on " + it.node()))
                                    .collect(Collectors.joining(", "))
                            + ". Specify the ID of one process.");
        return (live.isEmpty() ? processes : live).stream().findFirst();
    }

    private static String ambiguityMessage(String app, List<SessionInfo> live) {
        boolean namesAreUnique = live.stream().map(SessionInfo::name).distinct().count() == live.size();
        return "You have several sessions of " + app + ": "
                + live.stream()
                        .map(session -> namesAreUnique
                                ? session.name()
                                : session.name() + " on " + session.node() + " (" + session.id() + ")")
                        .map(Formatting::clean)
                        .collect(Collectors.joining(", "))
                + (namesAreUnique
                        ? ". Choose one with --name, or specify the session ID."
                        : ". Specify the session ID.");
    }

    private static Optional<SessionInfo> byId(ApiClient client, String collection, String id) throws IOException {
        try {
            return Optional.of(client.get(collection + "/" + id, SessionInfo.class));
        } catch (ApiException error) {
            // The argument may be an app name that looks like an ID.
            if (error.status() == 404) return Optional.empty();
            throw error;
        }
    }
}
