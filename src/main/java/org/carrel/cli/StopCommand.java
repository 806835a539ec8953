package org.carrel.cli;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.EventReader;
import org.carrel.base.json.Json;
import org.carrel.web.api.SessionInfo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `carrel stop ID|APP`
@Command(
        name = "stop",
        description = "Stop a session. Unsaved work is lost.",
        footer = {"", "Example:", "  carrel stop faithful --yes"})
final class StopCommand implements Callable<Integer> {
    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "ID|APP",
            description = "Session ID, or the app name if you have only one session of that app.")
    String word = "";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Session name, if you have several sessions of the app.")
    Optional<String> name = Optional.empty();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason for stopping the session, shown to the session's owner.")
    Optional<String> reason = Optional.empty();

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    boolean yes;

    @Option(names = "--no-wait", description = "Do not wait until the session has stopped.")
    boolean noWait;

    StopCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure {
        ApiClient client = server.client(environment);
        SessionInfo session = SessionChoice.find(client, word, name, false);
        if (environment.terminal() && !yes && !confirmed(session))
            throw new Failure(Exit.FAILED, "Canceled. The session was not stopped.");
        String query = reason.map(it -> "?reason=" + URLEncoder.encode(it, StandardCharsets.UTF_8))
                .orElse("");
        SessionInfo now = client.delete(ApiWords.SESSIONS + "/" + session.id() + query, SessionInfo.class);
        if (!environment.terminal() && !yes) environment.err().println(lost(session));
        if (!noWait && !now.state().equals("ended")) now = waitForEnd(session.id(), client);
        if (server.json) environment.out().println(Json.pretty(now));
        else environment.out().println((now.state().equals("ended") ? "Stopped " : "Stopping ") + title(session) + ".");
        return Exit.OK.code();
    }

    /// Scripts that were written before there was a question go on; their log says what they did.
    private String lost(SessionInfo session) {
        return "Stopping " + whose(session) + ". Unsaved work is lost. Use --yes to suppress this warning.";
    }

    private String whose(SessionInfo session) {
        return Formatting.clean(session.owner()) + "'s session " + title(session) + ", started "
                + Formatting.ago(session.since(), environment.clock().instant());
    }

    private boolean confirmed(SessionInfo session) {
        String question = "Stop " + whose(session) + "? [y/N] ";
        return environment
                .ask()
                .apply(question)
                .map(String::strip)
                .filter(answer -> answer.equalsIgnoreCase("y") || answer.equalsIgnoreCase("yes"))
                .isPresent();
    }

    private static SessionInfo waitForEnd(String id, ApiClient client) throws IOException {
        try (EventReader events = client.follow(ApiWords.SESSIONS + "/" + id + "/events")) {
            while (events.next().isPresent()) {} // the stream ends with the session
        }
        return client.get(ApiWords.SESSIONS + "/" + id, SessionInfo.class);
    }

    private static String title(SessionInfo session) {
        String name = session.name().equals("default") ? "" : " (" + session.name() + ")";
        return Formatting.clean(session.app() + name);
    }
}
