package org.carrel.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.base.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `carrel logs`, which prints or follows the log of a session.
@Command(
        name = "logs",
        description = "Show the log of a session or of an API process.",
        footer = {"", "Example:", "  carrel logs faithful -f -n 50"})
final class LogsCommand extends ApiCommand {
    private static final int MAX_LINES = LogFollower.MAX_LINES;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    @Mixin
    SessionArgument sessionArgument = new SessionArgument();

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new lines until the session ends or you press Ctrl-C.")
    boolean follow;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description = "Number of lines to show, from 1 to 10000 (default: 200).")
    int lines = 200;

    @Override
    public Integer call() throws IOException, CommandException, InterruptedException {
        if (lines < 1 || lines > MAX_LINES)
            throw new CommandException(ExitCode.USAGE, "-n must be from 1 to " + MAX_LINES);
        ApiClient client = client();
        SessionInfo session = sessionArgument.find(client, true);
        List<String> whole = LogFollower.read(client, session.id(), follow ? MAX_LINES : lines);
        List<String> shown = whole.subList(Math.max(0, whole.size() - lines), whole.size());
        if (server.json && !follow) {
            printJson(Map.of("session", session.id(), "lines", shown));
            return ExitCode.OK.code();
        }
        print(shown);
        if (follow && !session.state().equals("ended")) follow(client, session.id(), whole);
        return ExitCode.OK.code();
    }

    private void follow(ApiClient client, String id, List<String> before) throws IOException, InterruptedException {
        LogFollower log = new LogFollower();
        log.advanceTo(before);
        while (true) {
            boolean last = client.get(ApiProtocol.SESSIONS + "/" + id, SessionInfo.class)
                    .state()
                    .equals("ended");
            print(log.advanceTo(LogFollower.read(client, id, MAX_LINES)).lines());
            if (last) return;
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void print(List<String> some) {
        for (String line : some) {
            if (server.json) println(Json.text(Map.of("line", line)));
            else println(environment().terminal() ? Formatting.clean(line) : line);
        }
        environment().out().flush();
    }
}
