package org.carrel.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLHandshakeException;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.JobInfo;
import org.carrel.api.JobRequest;
import org.carrel.api.Problem;
import org.carrel.api.SessionInfo;
import org.carrel.base.RandomBytes;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.Quantities;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel run`, which starts a job and can follow it to its end.
@Command(
        name = RunCommand.NAME,
        customSynopsis = "carrel run [OPTIONS] APP -- COMMAND...",
        description = {
            "Run a command as a job and print the job's ID.",
            "The job runs in your home directory on the server, with the packages and limits of an editor."
        },
        footer = {
            "",
            "Example:",
            "  carrel run rstudio -- Rscript model.R",
            "  carrel run --wait --directory thesis jupyter -- python3 fit.py"
        })
final class RunCommand extends ApiCommand {
    static final String NAME = "run";

    private static final Duration MIN_PAUSE = Duration.ofMillis(250);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(30);
    private static final int TICKET_BYTES = 16;
    /// Ten minutes after a job has ended, its node may leave the cluster, and no other node knows the ticket.
    private static final Duration TICKET_TIMEOUT = Duration.ofMinutes(5);
    /// These responses do not rule out that the job has already started.
    private static final Set<String> UNCERTAIN = Set.of("urn:carrel:looking", "urn:carrel:holder-silent");

    @Parameters(index = "0", paramLabel = "APP", description = "Name of an editor, as shown by `carrel apps`.")
    String app = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The program and its arguments.")
    List<String> command = new ArrayList<>();

    @Option(
            names = "--wait",
            description = "Print the job's output, and exit with the job's exit status instead of the usual codes.")
    boolean waits;

    @Option(
            names = "--directory",
            paramLabel = "DIRECTORY",
            description = "Working directory, relative to your home directory.")
    Optional<String> directory = Optional.empty();

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            description = "Stop the job after this time, such as 30m or 3d (default: 24h, or the app's limit).")
    Optional<String> timeLimit = Optional.empty();

    @Option(
            names = "--choose",
            paramLabel = "CHOICE=OPTION",
            description = "Select an option that the app offers, such as `size=large`. Repeat for each choice.")
    Map<String, String> choices = new LinkedHashMap<>();

    @Option(names = "--on", paramLabel = "NODE", description = "Run the job on this server.")
    Optional<String> node = Optional.empty();

    @Option(
            names = "--queue",
            description = "If there is no free capacity, wait in the queue. Press Ctrl-C to stop waiting.")
    boolean queue;

    private Duration pause = MIN_PAUSE;
    private Duration outage = Duration.ZERO;
    private String lastProgress = "";
    private boolean isInLine;

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        // Without the delimiter, Carrel would take the program's options for its own.
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        if (command.isEmpty()
                || !arguments.get(arguments.size() - command.size() - 1).equals("--"))
            throw new CommandException(
                    ExitCode.USAGE, "Put the command after `--`. Example: carrel run rstudio -- Rscript model.R");
        ApiClient client = client();
        SessionInfo job = submit(client);
        String id = Formatting.clean(job.id());
        if (job.job() != null)
            printlnError("Submitted job " + id + " with a time limit of "
                    + Quantities.format(Duration.ofSeconds(job.job().timeLimitSeconds())) + ".");
        if (waits) {
            printlnError("The job continues if you press Ctrl-C. To stop it, run: carrel stop " + id);
            return exitStatusOf(follow(client, id));
        }
        printlnError("To follow its output, run: carrel logs -f " + id);
        println(server.json ? Json.pretty(job) : id);
        return ExitCode.OK.code();
    }

    /// A request whose response is lost can be repeated, because one ticket starts at most one job.
    private SessionInfo submit(ApiClient client) throws IOException, CommandException, InterruptedException {
        String ticket = RandomBytes.hex(TICKET_BYTES);
        Instant deadline = now().plus(TICKET_TIMEOUT);
        for (boolean isFirst = true; ; isFirst = false) {
            Instant sentAt = now();
            if (sentAt.isAfter(deadline))
                throw new CommandException(
                        ExitCode.UNAVAILABLE,
                        "Could not find out whether the job has started. Before you run it again, check the Jobs page.");
            try {
                return client.post(ApiProtocol.JOBS, request(ticket, isFirst), SessionInfo.class);
            } catch (ApiException refusal) {
                if (refusal.problem().map(Problem::ticket).isPresent()) {
                    outage = Duration.ZERO;
                    if (!UNCERTAIN.contains(refusal.problem().orElseThrow().type()))
                        deadline = sentAt.plus(TICKET_TIMEOUT);
                    printProgress(CommandErrorMessages.waitingMessage(refusal));
                } else if (refusal.problem().isPresent() && outage.isZero()) throw refusal;
                else tolerate(refusal);
            } catch (ConnectException | NoRouteToHostException | UnknownHostException | SSLHandshakeException notSent) {
                if (isFirst) throw notSent;
                tolerate(notSent);
            } catch (IOException lost) {
                tolerate(lost);
            }
            sleep();
        }
    }

    private JobRequest request(String ticket, boolean isFirst) {
        return new JobRequest(
                app,
                command,
                directory.orElse(null),
                timeLimit.map(it -> Quantities.duration(it).toSeconds()).orElse(null),
                choices.isEmpty() ? null : choices,
                node.orElse(null),
                queue,
                ticket,
                isFirst);
    }

    private SessionInfo follow(ApiClient client, String id) throws IOException, CommandException, InterruptedException {
        LogFollower log = new LogFollower();
        while (true) {
            try {
                // The state is read first, so that the last read of the log is complete.
                SessionInfo job = client.get(ApiProtocol.JOBS + "/" + id, SessionInfo.class);
                if (job.silentSince() != null) throw new IOException("the server " + job.node() + " is not responding");
                if (job.queue() != null) printProgress(Formatting.queue(job.queue(), now()));
                else if (!server.json) print(log.advanceTo(LogFollower.read(client, id, LogFollower.MAX_LINES)));
                if (job.state().equals("ended")) return job;
                outage = Duration.ZERO;
            } catch (IOException failed) {
                tolerate(failed);
            }
            sleep();
        }
    }

    /// Returns normally if the failure may be caused by a restart of the server.
    private void tolerate(IOException failure) throws IOException, CommandException {
        if (failure instanceof ApiException refusal && refusal.status() < 500 && refusal.status() != 429) throw refusal;
        if (outage.isZero())
            printNotice("Could not reach the job (" + Formatting.clean(String.valueOf(failure.getMessage()))
                    + "). Trying again.");
        outage = outage.plus(pause);
        if (outage.compareTo(RECONNECT_TIMEOUT) > 0)
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "Carrel is still unreachable, but the job may be running. Before you run it again, check the Jobs page.");
    }

    private void sleep() throws InterruptedException {
        Thread.sleep(pause);
        pause = Collections.min(List.of(pause.multipliedBy(2), MAX_PAUSE));
    }

    /// A line break is printed only when the next line appears, because the last line may be incomplete.
    private void print(LogFollower.Update update) {
        if (update.hasGap()) printNotice("Some output may be missing here, because only the end of a log can be read.");
        int knownChars = update.knownChars();
        for (String line : update.lines()) {
            if (knownChars == 0) endLine();
            String text = line.substring(knownChars);
            environment().out().print(environment().terminal() ? Formatting.clean(text) : text);
            isInLine = true;
            knownChars = 0;
        }
        environment().out().flush();
    }

    private void endLine() {
        if (isInLine) println("");
        isInLine = false;
    }

    private void printProgress(String message) {
        if (!message.equals(lastProgress)) printNotice(message);
        lastProgress = message;
    }

    private void printNotice(String message) {
        if (environment().terminal()) endLine();
        printlnError(message);
    }

    private int exitStatusOf(SessionInfo ended) {
        endLine();
        if (server.json) printJson(ended);
        Optional.ofNullable(ended.job())
                .map(JobInfo::duplicates)
                .ifPresent(ids -> printlnError("Because of a network failure, the same request also started job "
                        + Formatting.clean(String.join(", ", ids)) + ". Check the results of both."));
        int status = Optional.ofNullable(ended.job()).map(JobInfo::exitStatus).orElse(ExitCode.FAILED.code());
        if (status != 0) printlnError("The job has ended: " + Formatting.clean(String.valueOf(ended.reason())));
        return status;
    }
}
