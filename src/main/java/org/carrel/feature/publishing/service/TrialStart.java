package org.carrel.feature.publishing.service;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Threads;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.session.Progress;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;

/// Tests a new release by starting one ordinary session of it, called a trial session. If that session does not
/// respond, the release is never offered to users.
/// @param agent this node's agent
/// @param sessions the operations on this node's sessions
public record TrialStart(PublishedCatalog catalog, Agent agent, Sessions sessions, InstantSource time) {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /// How long to wait for free capacity if the node is full.
    private static final Duration CAPACITY_TIMEOUT = Duration.ofMinutes(5);
    private static final End STOP_REASON = new End.Stopped("the startup check of a new version");
    private static final int MAX_LOG_LINES = 200;
    private static final Pattern ERROR_LINE = Pattern.compile("^\\s*(Error|\\S*(Error|Exception)\\b)");
    /// Matches R's parse error for a byte order mark. R quotes the line, but the mark is invisible in it.
    private static final Pattern BYTE_ORDER_MARK =
            Pattern.compile("([^/\\s]+):1:1: unexpected input\\n1: (\uFEFF|<U\\+FEFF>)");

    /// The prefix of errors in `app.R`. The prefix names an internal call of Shiny, which is not part of the
    /// publisher's code.
    private static final String IN_SHINYS_WRAPPER = "Error in ..stacktraceon..({ :";

    /// Starts a session on this node only.
    public interface Agent {
        StartResult start(SessionKey key, RequestId requestId) throws InterruptedException;
    }

    /// Stops the trial sessions that remain from the unfinished builds of an earlier Carrel process.
    /// @param view a view of only this node, taken before any build starts
    public void stopLeftoverTrials(View view) {
        for (Session session : view.sessions().values())
            if (session.state().isLive() && TrialSessionKeys.isTrial(session.key()))
                Threads.start("trial-left", () -> sessions.stop(session.id(), STOP_REASON));
    }

    void run(PublishedApp app, Deployment deployment, Release release, BuildLog log)
            throws PublishRefusal, InterruptedException {
        SessionKey key = catalog.registerTrial(app, deployment, release);
        try {
            SessionId id = start(key, log);
            try {
                await(id, log);
            } finally {
                sessions.stop(id, STOP_REASON);
            }
        } finally {
            catalog.unregisterTrial(key);
        }
    }

    private SessionId start(SessionKey key, BuildLog log) throws PublishRefusal, InterruptedException {
        Instant until = time.instant().plus(CAPACITY_TIMEOUT);
        for (int attempt = 0; ; attempt++) {
            String problem;
            switch (agent.start(key, new RequestId(key.name() + "-" + attempt))) {
                case StartResult.Granted(var session) -> {
                    return session.id();
                }
                case StartResult.Existing(var session) -> {
                    return session.id();
                }
                case StartResult.Impossible(var reason) -> throw couldNotTest(reason.text());
                case StartResult.Draining() -> throw couldNotTest("the server that built the app is being drained");
                case StartResult.Full(var shortage, var _) -> problem = shortage.text();
                case StartResult.Waiting _, StartResult.Limited _ -> problem = "the server has no free capacity";
            }
            if (time.instant().isAfter(until)) throw couldNotTest(problem);
            if (attempt == 0) log.info("Waiting for free capacity to test the app: " + problem);
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static PublishRefusal couldNotTest(String problem) {
        return new PublishRefusal(
                503,
                "could not test whether the app starts: " + problem
                        + ". The installed packages are kept. Publish again later");
    }

    /// Waits until the session is ready or has failed. The app's start timeout limits the wait.
    private void await(SessionId id, BuildLog log) throws PublishRefusal, InterruptedException {
        try (Feed<Progress> stages = sessions.watch(id)) {
            while (!stages.ended()) {
                Optional<Progress> progress = stages.next(POLL_INTERVAL);
                if (progress.isEmpty()) continue;
                if (progress.get().stage() == Progress.Stage.READY) return;
                if (progress.get().end().isPresent())
                    throw failed(id, progress.get().end().get(), log);
            }
        }
        throw couldNotTest("the test session was lost");
    }

    private PublishRefusal failed(SessionId id, End end, BuildLog log) throws InterruptedException {
        List<String> lines = sessions.log(id, MAX_LOG_LINES);
        if (lines.isEmpty() && end instanceof End.Failed failed) lines = failed.lastLines();
        lines.forEach(log::output);
        return PublishRefusal.badRequest(Message.of(
                "publish.start-failed",
                "the app failed to start: {quote}",
                cause(lines).orElse(end.sentence())));
    }

    /// Extracts the last R or Python error from a log, including R's indented continuation lines.
    static Optional<String> cause(List<String> lines) {
        Matcher marked = BYTE_ORDER_MARK.matcher(String.join("\n", lines));
        if (marked.find())
            return Optional.of(marked.group(1) + " starts with a byte order mark (BOM). R on this server cannot"
                    + " read such files; save the file as UTF-8 without BOM");
        for (int i = lines.size() - 1; i >= 0; i--)
            if (ERROR_LINE.matcher(lines.get(i)).find())
                return Optional.of(Stream.concat(
                                Stream.of(lines.get(i)),
                                lines.stream()
                                        .skip(i + 1L)
                                        .takeWhile(line -> line.startsWith(" "))
                                        .limit(3))
                        .map(String::strip)
                        .collect(Collectors.joining(" "))
                        .replace(IN_SHINYS_WRAPPER, "Error:"));
        return Optional.empty();
    }
}
