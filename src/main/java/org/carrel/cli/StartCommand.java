package org.carrel.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.carrel.base.json.Json;
import org.carrel.feature.homes.cli.HomeCopies;
import org.carrel.feature.homes.web.HomeInfo;
import org.carrel.web.api.ApiClient;
import org.carrel.web.api.ApiException;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.EventReader;
import org.carrel.web.api.Me;
import org.carrel.web.api.Problem;
import org.carrel.web.api.Problem.OwnSession;
import org.carrel.web.api.ProgressInfo;
import org.carrel.web.api.SessionInfo;
import org.carrel.web.api.StartRequest;
import org.carrel.web.api.WaitInfo;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `carrel start APP`
@Command(
        name = "start",
        description = {
            "Start a session of an app and print its URL.",
            "If the session is already running, this command only prints"
                    + " the URL. Otherwise it also shows the startup progress."
        },
        footer = {
            "",
            "Example:",
            "  carrel start faithful --name paper",
            "  carrel start rstudio --choose size=large  choose one of the app's options",
            "  carrel start faithful --on n2 --queue     wait for capacity on server n2",
            "  carrel start faithful --instead notebook  stop your notebook session first"
        })
final class StartCommand implements Callable<Integer> {
    private static final String HOLDER_SILENT = "urn:carrel:holder-silent";
    private static final String HOME_AWAY = "urn:carrel:home-away";

    private final CommandEnvironment environment;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "APP", description = "Name of the app, as shown by `carrel apps`.")
    String app = "";

    @Option(names = "--name", paramLabel = "NAME", description = "Name for the session (default: \"default\").")
    Optional<String> name = Optional.empty();

    @Option(
            names = "--choose",
            paramLabel = "CHOICE=OPTION",
            description = "Select an option that the app offers, such as `size=large`. Repeat for each choice.")
    Map<String, String> choices = new LinkedHashMap<>();

    @Option(
            names = "--on",
            paramLabel = "NODE",
            description = "Start the session on this server (default: the server with the most free capacity).")
    Optional<String> on = Optional.empty();

    @Option(
            names = "--queue",
            description = "If there is no free capacity, wait in the queue. Press Ctrl-C to stop waiting.")
    boolean queue;

    @Option(
            names = "--instead",
            paramLabel = "ID|APP",
            description = "Stop the given session before starting the new one, so that you"
                    + " stay within your session limit. Unsaved work is lost.")
    Optional<String> instead = Optional.empty();

    @Option(
            names = "--elsewhere",
            description = "If your session's server is unreachable, start a new session on another server. The old"
                    + " session might still be running.")
    boolean elsewhere;

    @Option(names = "--no-wait", description = "Do not wait until the session is ready.")
    boolean noWait;

    StartCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, Failure, InterruptedException {
        ApiClient client = server.client(environment);
        Instant asked = environment.clock().instant();
        if (instead.isPresent()) makeRoom(client, instead.get());
        SessionInfo begun = begin(client);
        if (begun.state().equals("ready")) say("The session is already running." + otherwise(begun));
        if (noWait || begun.state().equals("ready")) return finish(begun, client);
        waitUntilReady(begun.id(), client);
        SessionInfo now = client.get(ApiWords.SESSIONS + "/" + begun.id(), SessionInfo.class);
        if (now.state().equals("ended")) throw failure(Optional.ofNullable(now.reason()), now.log());
        say("Ready after "
                + Formatting.seconds(
                        Duration.between(asked, environment.clock().instant()).toMillis()) + ".");
        return finish(now, client);
    }

    /// A session keeps what it was begun with.
    private String otherwise(SessionInfo begun) {
        Map<String, String> has = Optional.ofNullable(begun.choices()).orElse(Map.of());
        return has.entrySet().containsAll(choices.entrySet())
                ? ""
                : " The session was started with the options " + Formatting.clean(has.toString())
                        + ". To use other options, stop the session first or choose a different --name.";
    }

    private void makeRoom(ApiClient client, String word) throws IOException, Failure {
        SessionInfo old = SessionChoice.find(client, word, Optional.empty(), false);
        client.delete(ApiWords.SESSIONS + "/" + old.id(), SessionInfo.class);
        say("Stopping " + old.app() + " (" + old.id() + ").");
        queue = true; // until that one has ended
    }

    /// One who has all that is allowed can make room.
    private Failure limited(ApiException no, List<OwnSession> own) {
        StringBuilder text = new StringBuilder(ErrorSentences.said(no)).append(". Your sessions:");
        for (OwnSession session : own)
            text.append("\n  ")
                    .append(Formatting.clean(session.id()))
                    .append("  ")
                    .append(Formatting.clean(session.app()))
                    .append(session.name().equals("default") ? "" : " · " + Formatting.clean(session.name()))
                    .append(", started ")
                    .append(Formatting.ago(session.since(), environment.clock().instant()));
        text.append("\nTo stop one of these sessions and start the new one, run: carrel start ")
                .append(app)
                .append(" --instead ID");
        return new Failure(Exit.UNAVAILABLE, text.toString());
    }

    private SessionInfo begin(ApiClient client) throws IOException, InterruptedException, Failure {
        String ticket = null;
        String said = "";
        String type = "";
        String next = "";
        while (true) {
            try {
                StartRequest request = new StartRequest(
                        app,
                        name.orElse(null),
                        on.orElse(null),
                        queue,
                        ticket,
                        elsewhere,
                        choices.isEmpty() ? null : choices);
                return client.post(ApiWords.SESSIONS, request, SessionInfo.class);
            } catch (ApiException no) {
                ticket = no.problem().map(Problem::ticket).orElse(null);
                List<OwnSession> own = no.problem().map(Problem::instead).orElse(List.of());
                if (!own.isEmpty()) throw limited(no, own);
                String before = type;
                type = no.problem().map(Problem::type).orElse("");
                if (!type.equals(before)) next = nextStep(type, client);
                if (ticket == null && !next.isEmpty())
                    throw new Failure(Exit.UNAVAILABLE, ErrorSentences.said(no) + "." + next);
                if (ticket == null) throw no;
                String why = "Waiting: " + ErrorSentences.said(no) + "." + next
                        + no.problem()
                                .map(Problem::expected)
                                .map(StartCommand::expected)
                                .orElse("");
                if (!why.equals(said)) say(why);
                said = why;
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    /// For who doesn't want to wait for a machine that is silent; else empty.
    private String nextStep(String type, ApiClient client) throws IOException {
        return switch (type) {
            case HOLDER_SILENT ->
                " To start a new session on another server, run: carrel start " + app
                        + name.map(it -> " --name " + it).orElse("") + " --elsewhere";
            case HOME_AWAY -> {
                String user = client.get(ApiWords.ME, Me.class).user();
                HomeInfo home = client.get(ApiWords.HOMES + "/" + user, HomeInfo.class);
                yield HomeCopies.newest(home)
                        .filter(copy -> home.silentSince() != null)
                        .map(copy -> " A replica of your home directory is on server " + copy
                                + ". To use the replica, run: carrel home restore " + Formatting.clean(user))
                        .orElse("");
            }
            default -> "";
        };
    }

    private static String expected(WaitInfo wait) {
        return " The expected wait is about " + Formatting.span(Duration.ofSeconds(wait.likelySeconds()))
                + ", and is unlikely to exceed " + Formatting.span(Duration.ofSeconds(wait.lateSeconds())) + ".";
    }

    private int finish(SessionInfo session, ApiClient client) {
        environment
                .out()
                .println(server.json ? Json.pretty(session) : client.address().absolute(session.url()));
        return Exit.OK.code();
    }

    private void waitUntilReady(String id, ApiClient client) throws IOException, Failure {
        String said = "";
        try (EventReader events = client.follow(ApiWords.SESSIONS + "/" + id + "/events")) {
            for (Optional<EventReader.Event> event = events.next(); event.isPresent(); event = events.next()) {
                if (!event.get().name().equals("progress")) continue;
                ProgressInfo progress =
                        Json.readAnswer(event.get().data().getBytes(StandardCharsets.UTF_8), ProgressInfo.class);
                if (progress.stage().equals("ready")) return;
                if (progress.stage().equals("failed"))
                    throw failure(Optional.ofNullable(progress.sentence()), progress.log());
                String sentence = sentence(progress);
                if (!sentence.equals(said)) say(sentence);
                said = sentence;
            }
        }
    }

    private static String sentence(ProgressInfo progress) {
        return switch (progress.stage()) {
            case "reserved" -> "Reserved resources for the session.";
            case "queued" ->
                progress.ahead() == 1
                        ? "Waiting in the queue: 1 session is ahead of yours."
                        : "Waiting in the queue: " + progress.ahead() + " sessions are ahead of yours.";
            case "fetching" -> "Downloading the app's image: " + progress.percent() + "%.";
            case "starting" -> "Starting the app.";
            case "answering" -> "Waiting for the app to respond.";
            default -> "Stage: " + Formatting.clean(progress.stage()) + "."; // of a newer server
        };
    }

    private static Failure failure(Optional<String> cause, @Nullable List<String> log) {
        StringBuilder text = new StringBuilder(
                "The session failed to start: " + Formatting.clean(cause.orElse("no reason was reported")));
        if (log != null && !log.isEmpty()) {
            text.append("\nLast log lines:");
            for (String line : log) text.append("\n    ").append(Formatting.clean(line));
        }
        return new Failure(Exit.FAILED, text.toString());
    }

    /// stages are for people; the address alone is the output
    private void say(String sentence) {
        environment.err().println(sentence);
    }
}
