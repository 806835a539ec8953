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
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.session.Progress;
import org.carrel.session.Sessions;
import org.carrel.cluster.view.View;

/// Starts a new release once, as any session of it would start: what doesn't answer never becomes a version that
/// anybody gets.
/// @param agent    of this node
/// @param sessions likewise
public record TrialStart(PublishedCatalog catalog, Agent agent, Sessions sessions, InstantSource time) {
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    /// for room on a machine that is full
    private static final Duration ROOM_PATIENCE = Duration.ofMinutes(5);
    private static final End OVER = new End.Stopped("the startup check of a new version");
    private static final int LINES_MOST = 200;
    private static final Pattern TELLING = Pattern.compile("^\\s*(Error|\\S*(Error|Exception)\\b)");
    /// R quotes the line that it can't parse, and the mark in it is invisible.
    private static final Pattern BYTE_ORDER_MARK =
            Pattern.compile("([^/\\s]+):1:1: unexpected input\\n1: (\uFEFF|<U\\+FEFF>)");

    /// The call in which Shiny runs `app.R`: no code of the publisher's.
    private static final String IN_SHINYS_WRAPPER = "Error in ..stacktraceon..({ :";

    /// Begins a session on this node, and on no other.
    public interface Agent {
        Begun begin(SessionKey key, RequestId once) throws InterruptedException;
    }

    /// Ends those of builds that an earlier program didn't finish.
    /// @param view of this node alone, before any build
    public void endLeft(View view) {
        for (Session session : view.sessions().values())
            if (session.state().isLive() && PublishedCatalog.isTrial(session.key()))
                Thread.ofVirtual().name("trial-left").start(() -> {
                    try {
                        sessions.stop(session.id(), OVER);
                    } catch (InterruptedException closing) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    void run(PublishedApp app, Deployment deployment, Release release, BuildLog log)
            throws PublishRefusal, InterruptedException {
        SessionKey key = catalog.tryOut(app, deployment, release);
        try {
            SessionId id = begin(key, log);
            try {
                await(id, log);
            } finally {
                sessions.stop(id, OVER);
            }
        } finally {
            catalog.untry(key);
        }
    }

    private SessionId begin(SessionKey key, BuildLog log) throws PublishRefusal, InterruptedException {
        Instant until = time.instant().plus(ROOM_PATIENCE);
        for (int attempt = 0; ; attempt++) {
            String why;
            switch (agent.begin(key, new RequestId(key.name() + "-" + attempt))) {
                case Begun.Granted(var session) -> {
                    return session.id();
                }
                case Begun.Existing(var session) -> {
                    return session.id();
                }
                case Begun.Impossible(var reason) -> throw untried(reason);
                case Begun.Draining() -> throw untried("the server that built the app is being drained");
                case Begun.Full(var shortage, var _) -> why = shortage;
                case Begun.Waiting _, Begun.Limited _ -> why = "the server has no free capacity";
            }
            if (time.instant().isAfter(until)) throw untried(why);
            if (attempt == 0) log.say("Waiting for free capacity to test the app: " + why);
            Thread.sleep(LOOK_EVERY);
        }
    }

    private static PublishRefusal untried(String why) {
        return new PublishRefusal(
                503,
                "could not test whether the app starts: " + why
                        + ". The installed packages are kept. Publish again later");
    }

    /// A start has a deadline of its own.
    private void await(SessionId id, BuildLog log) throws PublishRefusal, InterruptedException {
        try (Feed<Progress> stages = sessions.watch(id)) {
            while (!stages.ended()) {
                Optional<Progress> progress = stages.next(LOOK_EVERY);
                if (progress.isEmpty()) continue;
                if (progress.get().stage() == Progress.Stage.READY) return;
                if (progress.get().end().isPresent())
                    throw failed(id, progress.get().end().get(), log);
            }
        }
        throw untried("the test session was lost");
    }

    private PublishRefusal failed(SessionId id, End end, BuildLog log) throws InterruptedException {
        List<String> lines = sessions.log(id, LINES_MOST);
        if (lines.isEmpty() && end instanceof End.Failed failed) lines = failed.lastLines();
        lines.forEach(log::output);
        return new PublishRefusal(
                400, "the app failed to start: " + cause(lines).orElse(end.sentence()));
    }

    /// As R and Python say it: the last error, with the lines that R indents below it.
    static Optional<String> cause(List<String> lines) {
        Matcher marked = BYTE_ORDER_MARK.matcher(String.join("\n", lines));
        if (marked.find())
            return Optional.of(marked.group(1) + " starts with a byte order mark (BOM). R on this server cannot"
                    + " read such files; save the file as UTF-8 without BOM");
        for (int i = lines.size() - 1; i >= 0; i--)
            if (TELLING.matcher(lines.get(i)).find())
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
