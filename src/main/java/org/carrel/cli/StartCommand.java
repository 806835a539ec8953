package org.carrel.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.EventReader;
import org.carrel.api.HomeReplicaInfo;
import org.carrel.api.Me;
import org.carrel.api.Problem;
import org.carrel.api.Problem.OwnSession;
import org.carrel.api.ProgressInfo;
import org.carrel.api.SessionInfo;
import org.carrel.api.StartRequest;
import org.carrel.api.WaitInfo;
import org.carrel.base.DelayedExit;
import org.carrel.base.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel start APP`, which starts a session and prints its URL.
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
final class StartCommand extends ApiCommand {
    private static final String HOLDER_UNREACHABLE = "urn:carrel:holder-silent";
    private static final String HOME_UNAVAILABLE = "urn:carrel:home-away";
    /// The attempts are one second apart.
    private static final int MAX_RECONNECTS = 300;

    /// How long Ctrl-C waits for the current request and for leaving the queue.
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(10);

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
    Optional<String> node = Optional.empty();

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

    @Option(names = "--fresh", description = "Delete the saved RStudio workspace instead of restoring it.")
    boolean fresh;

    @Option(names = "--safe", description = "Start an editor without your own settings, packages and saved workspace.")
    boolean safe;

    @Option(names = "--yes", description = "Skip the confirmation prompt of --fresh.")
    boolean yes;

    private boolean hasWaited;
    private int reconnectsLeft;

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        ApiClient client = client();
        if (fresh && !yes) confirmFreshStart();
        Instant requestedAt = now();
        if (instead.isPresent()) stopOtherSession(client, instead.get());
        SessionInfo session;
        try (DelayedExit exit = new DelayedExit(queue ? CANCEL_TIMEOUT : Duration.ZERO)) {
            session = requestStart(client, exit);
        }
        if (session.state().equals("ready"))
            printProgress("The session is already running." + optionMismatchNotice(session));
        if (noWait || session.state().equals("ready")) return printResult(session, client);
        waitUntilReady(session.id(), client);
        SessionInfo current = client.get(ApiProtocol.SESSIONS + "/" + session.id(), SessionInfo.class);
        if (current.state().equals("ended")) throw failure(Optional.ofNullable(current.reason()), current.log());
        printProgress("Ready after "
                + Formatting.seconds(Duration.between(requestedAt, now()).toMillis()) + ".");
        return printResult(current, client);
    }

    private void confirmFreshStart() throws IOException, CommandException {
        if (!environment().terminal())
            throw new CommandException(ExitCode.USAGE, "--fresh deletes the saved workspace. Add --yes to confirm.");
        if (!environment().confirm("Delete the saved workspace of " + Formatting.clean(app) + "? [y/N] "))
            throw new CommandException(ExitCode.FAILED, "Canceled. The workspace was not deleted.");
    }

    /// Returns a notice if the running session has different options than requested, or an empty string otherwise.
    /// A session's options cannot change after it starts.
    private String optionMismatchNotice(SessionInfo session) {
        Map<String, String> actual = Optional.ofNullable(session.choices()).orElse(Map.of());
        return actual.entrySet().containsAll(choices.entrySet())
                ? ""
                : " The session was started with the options " + Formatting.clean(actual.toString())
                        + ". To use other options, stop the session first or choose a different --name.";
    }

    private void stopOtherSession(ApiClient client, String idOrApp) throws IOException, CommandException {
        SessionInfo old = SessionArgument.find(client, idOrApp, Optional.empty(), false);
        client.delete(ApiProtocol.SESSIONS + "/" + old.id(), SessionInfo.class);
        printProgress("Stopping " + old.app() + " (" + old.id() + ").");
        queue = true; // Wait in the queue until the old session has ended.
    }

    /// Builds the error for a user who has reached the session limit. The message lists the sessions that the user
    /// could stop.
    private CommandException sessionLimitFailure(ApiException refusal, List<OwnSession> own) {
        StringBuilder text = new StringBuilder(CommandErrorMessages.serverMessage(refusal)).append(". Your sessions:");
        for (OwnSession session : own) {
            String title = session.app() + (session.name().equals("default") ? "" : " · " + session.name());
            String started = Formatting.ago(session.since(), now());
            text.append("\n  " + Formatting.clean(session.id() + "  " + title) + ", started " + started);
        }
        text.append(
                "\nTo stop one of these sessions and start the new one, run: carrel start " + app + " --instead ID");
        return new CommandException(ExitCode.UNAVAILABLE, text.toString());
    }

    private SessionInfo requestStart(ApiClient client, DelayedExit exit)
            throws IOException, InterruptedException, CommandException {
        String ticket = null;
        String lastMessage = "";
        String type = "";
        String next = "";
        while (true) {
            try {
                StartRequest request = new StartRequest(
                        app,
                        name.orElse(null),
                        node.orElse(null),
                        queue,
                        ticket,
                        elsewhere,
                        choices.isEmpty() ? null : choices,
                        fresh ? true : null,
                        safe ? true : null);
                return client.post(ApiProtocol.SESSIONS, request, SessionInfo.class);
            } catch (ApiException refusal) {
                ticket = refusal.problem().map(Problem::ticket).orElse(null);
                List<OwnSession> own = refusal.problem().map(Problem::instead).orElse(List.of());
                if (!own.isEmpty()) throw sessionLimitFailure(refusal, own);
                String before = type;
                type = refusal.problem().map(Problem::type).orElse("");
                if (!type.equals(before)) next = nextStep(type, client);
                if (ticket == null && !next.isEmpty())
                    throw new CommandException(
                            ExitCode.UNAVAILABLE, CommandErrorMessages.serverMessage(refusal) + "." + next);
                if (ticket == null) throw refusal;
                String message = CommandErrorMessages.waitingMessage(refusal)
                        + next
                        + refusal.problem()
                                .map(Problem::expected)
                                .map(StartCommand::describeWait)
                                .orElse("");
                if (!message.equals(lastMessage)) printProgress(message);
                lastMessage = message;
                if (!exit.isRequested()) TimeUnit.SECONDS.sleep(1);
                if (exit.isRequested()) {
                    client.delete(String.join("/", ApiProtocol.TICKETS, app, name.orElse("default"), ticket));
                    throw new CommandException(ExitCode.FAILED, "Stopped waiting.");
                }
            }
        }
    }

    /// Returns advice on how to proceed without waiting for an unreachable node, or an empty string if there is
    /// none.
    private String nextStep(String type, ApiClient client) throws IOException {
        return switch (type) {
            case HOLDER_UNREACHABLE ->
                " To start a new session on another server, run: carrel start " + app
                        + name.map(it -> " --name " + it).orElse("") + " --elsewhere";
            case HOME_UNAVAILABLE -> {
                String user = client.get(ApiProtocol.ME, Me.class).user();
                HomeStatus home = client.get(ApiProtocol.HOMES + "/" + user, HomeStatus.class);
                yield Optional.ofNullable(home.replicas())
                        .flatMap(replicas -> replicas.stream().findFirst())
                        .map(Formatting::replica)
                        .filter(copy -> home.silentSince() != null)
                        .map(copy -> " A replica of your home directory is on server " + copy
                                + ". To use the replica, run: carrel home restore " + Formatting.clean(user))
                        .orElse("");
            }
            default -> "";
        };
    }

    /// The part of the REST response about a home directory that `carrel start` needs. The newest replica comes
    /// first.
    record HomeStatus(
            @Nullable Instant silentSince, @Nullable List<HomeReplicaInfo> replicas) {}

    private static String describeWait(WaitInfo wait) {
        return " The expected wait is about " + Formatting.duration(Duration.ofSeconds(wait.likelySeconds()))
                + ", and is unlikely to exceed " + Formatting.duration(Duration.ofSeconds(wait.lateSeconds())) + ".";
    }

    private int printResult(SessionInfo session, ApiClient client) {
        println(server.json ? Json.pretty(session) : client.address().absolute(session.url()));
        return ExitCode.OK.code();
    }

    /// Follows the start to its end. A wait for an engine can take hours, so it must survive a restart of the server.
    private void waitUntilReady(String id, ApiClient client)
            throws IOException, CommandException, InterruptedException {
        while (true) {
            try {
                if (followProgress(id, client) || !hasWaited) return;
                if (reconnectsLeft == 0) throw new IOException("The server closed the event stream.");
            } catch (IOException e) {
                if (reconnectsLeft == 0 || e instanceof ApiException refusal && refusal.status() < 500) throw e;
            }
            reconnectsLeft--;
            TimeUnit.SECONDS.sleep(1);
        }
    }

    /// @return false if the event stream ended before the session was ready
    private boolean followProgress(String id, ApiClient client) throws IOException, CommandException {
        String lastMessage = "";
        try (EventReader events = client.follow(ApiProtocol.SESSIONS + "/" + id + "/events")) {
            for (Optional<EventReader.Event> event = events.next(); event.isPresent(); event = events.next()) {
                if (!event.get().name().equals("progress")) continue;
                ProgressInfo progress = event.get().dataAs(ProgressInfo.class);
                if (progress.stage().equals("ready")) return true;
                if (progress.stage().equals("failed"))
                    throw failure(Optional.ofNullable(progress.sentence()), progress.log());
                String message = progressMessage(progress);
                if (!message.equals(lastMessage)) printProgress(message);
                lastMessage = message;
                if (progress.queue() == null) continue;
                if (!hasWaited)
                    printProgress(
                            "The session keeps waiting if you press Ctrl-C. To cancel it, run: carrel stop " + id);
                hasWaited = true;
                reconnectsLeft = MAX_RECONNECTS;
            }
        }
        return false;
    }

    private String progressMessage(ProgressInfo progress) {
        if (progress.queue() != null) return Formatting.queue(progress.queue(), now());
        return switch (progress.stage()) {
            case "reserved" -> "Reserved resources for the session.";
            case "queued" ->
                progress.ahead() == 1
                        ? "Waiting in the queue: 1 session is ahead of yours."
                        : "Waiting in the queue: " + progress.ahead() + " sessions are ahead of yours.";
            case "fetching" -> "Downloading the app's image: " + progress.percent() + "%.";
            case "starting" -> "Starting the app.";
            case "answering" -> "Waiting for the app to respond.";
            // A newer server may report other stages.
            default -> "Stage: " + Formatting.clean(progress.stage()) + ".";
        };
    }

    private static CommandException failure(Optional<String> cause, @Nullable List<String> log) {
        StringBuilder text = new StringBuilder(
                "The session failed to start: " + Formatting.clean(cause.orElse("no reason was reported")));
        if (log != null && !log.isEmpty()) {
            text.append("\nLast log lines:");
            for (String line : log) text.append("\n    ").append(Formatting.clean(line));
        }
        return new CommandException(ExitCode.FAILED, text.toString());
    }

    /// Prints a progress message to standard error, so that standard output contains only the session's URL.
    private void printProgress(String message) {
        printlnError(message);
    }
}
