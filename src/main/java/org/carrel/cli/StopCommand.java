package org.carrel.cli;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.EventReader;
import org.carrel.api.SessionInfo;
import org.carrel.api.WorkspaceInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel stop ID|APP`, which stops a session.
@Command(
        name = "stop",
        description = "Stop a session. Unsaved work is lost.",
        footer = {"", "Example:", "  carrel stop faithful --yes"})
final class StopCommand extends ApiCommand {

    @Mixin
    SessionArgument sessionArgument = new SessionArgument();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason for stopping the session, shown to the session's owner.")
    Optional<String> reason = Optional.empty();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Option(names = "--no-wait", description = "Do not wait until the session has stopped.")
    boolean noWait;

    @Override
    public Integer call() throws IOException, CommandException {
        ApiClient client = client();
        SessionInfo session = sessionArgument.find(client, false);
        if (WorkspaceInfo.AT_RISK.equals(session.workspace()))
            printlnError("R is busy. If it cannot be interrupted within 2 minutes, its workspace is lost.");
        if (environment().terminal() && !yes && !environment().confirm("Stop " + describe(session) + "? [y/N] "))
            throw new CommandException(ExitCode.FAILED, "Canceled. The session was not stopped.");
        String query = reason.map(it -> "?reason=" + URLEncoder.encode(it, StandardCharsets.UTF_8))
                .orElse("");
        SessionInfo current = client.delete(ApiProtocol.SESSIONS + "/" + session.id() + query, SessionInfo.class);
        if (!environment().terminal() && !yes) printlnError(dataLossWarning(session));
        if (!noWait && !current.state().equals("ended")) current = waitForEnd(session.id(), client);
        if (server.json) printJson(current);
        else println((current.state().equals("ended") ? "Stopped " : "Stopping ") + title(session) + ".");
        if (current.workspace() != null && !server.json) printlnError(describe(current.workspace()));
        return ExitCode.OK.code();
    }

    /// Returns a warning that names the stopped session, for a script's log. Without a terminal, the command prints
    /// this warning instead of asking for confirmation, so that older scripts keep working.
    private String dataLossWarning(SessionInfo session) {
        return "Stopping " + describe(session) + ". Unsaved work is lost. Use --yes to suppress this warning.";
    }

    private String describe(SessionInfo session) {
        return Formatting.clean(session.owner()) + "'s session " + title(session) + ", started "
                + Formatting.ago(session.since(), now());
    }

    private static String describe(WorkspaceInfo workspace) {
        Long bytes = workspace.bytes();
        return bytes == null
                ? "The workspace was not saved."
                : "The workspace was saved (" + Formatting.bytes(bytes) + ").";
    }

    private static SessionInfo waitForEnd(String id, ApiClient client) throws IOException {
        try (EventReader events = client.follow(ApiProtocol.SESSIONS + "/" + id + "/events")) {
            while (events.next().isPresent()) {} // The event stream closes when the session ends.
        }
        return client.get(ApiProtocol.SESSIONS + "/" + id, SessionInfo.class);
    }

    private static String title(SessionInfo session) {
        String name = session.name().equals("default") ? "" : " (" + session.name() + ")";
        return Formatting.clean(session.app() + name);
    }
}
