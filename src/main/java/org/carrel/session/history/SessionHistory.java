package org.carrel.session.history;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.JobJson;
import org.carrel.cluster.view.PurposeJson;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the owner, times and end reason of this node's ended sessions. Up to `MAX_SESSIONS` sessions are retained
/// for `RETENTION`, in memory and in a file with one line per session. Warm sessions, parent processes and shared
/// processes are omitted.
public final class SessionHistory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionHistory.class);
    static final Duration RETENTION = Duration.ofDays(31);
    static final int MAX_SESSIONS = 10_000;
    private static final int MAX_LOG_LINES = 10;
    private static final int MAX_LINE_LENGTH = 300;

    private final Path file;
    private final UserStatuses users;
    private final InstantSource time;
    /// The sessions in the order in which they ended, oldest first. Guarded by this object's lock.
    private final Map<SessionId, Session> past = new LinkedHashMap<>();
    private boolean isRead;
    private int linesInFile;
    private final SessionChanges changes = new SessionChanges();
    private final ViewFollower views;

    /// @param views the views of this node
    /// @param file a file in an existing directory
    public SessionHistory(Views views, Path file, UserStatuses users, InstantSource time) {
        this.users = users;
        this.file = file;
        this.time = time;
        this.views = ViewFollower.ofSessions("session-history", views, this::recordEnded);
    }

    public synchronized List<Session> find(HistoryQuery query) {
        read();
        List<Session> found =
                new ArrayList<>(past.values().stream().filter(query::matches).toList());
        return found.reversed().stream().limit(query.limit()).toList();
    }

    public Optional<Session> findJob(SessionKey key) {
        if (!JobKeys.hasJobName(key)) return Optional.empty();
        synchronized (this) {
            read();
            return past.values().stream()
                    .filter(it -> it.job().isPresent() && it.key().equals(key))
                    .findFirst();
        }
    }

    private void recordEnded(View view) {
        addEnded(changes.advanceTo(view).changed());
    }

    /// Records those sessions that have ended and are not recorded yet.
    public synchronized void addEnded(Collection<Session> sessions) {
        read();
        for (Session session : sessions)
            if (session.state() instanceof Ended
                    && session.purpose().isKeptInHistory()
                    && !past.containsKey(session.id())) add(session);
    }

    private void add(Session session) {
        Line line = Line.of(session);
        past.put(session.id(), line.session());
        try {
            if (linesInFile >= 2 * MAX_SESSIONS) rewrite();
            else {
                Files.write(file, bytes(line), StandardOpenOption.APPEND);
                linesInFile++;
                // Soon, only this line will show that the job has run.
                if (session.purpose().runsAtMostOnce()) AtomicFile.sync(file);
            }
        } catch (IOException full) {
            log.warn("could not write session history session={} cause=\"{}\"", session.id(), full.toString());
        }
    }

    private static byte[] bytes(Line line) {
        return (Json.text(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Loads the history file on first use. Loading it in the constructor would delay Carrel's startup.
    private void read() {
        purgeExpired();
        if (isRead) return;
        isRead = true;
        try {
            if (Files.exists(file)) text().lines().forEach(this::read);
            purgeExpired();
            rewrite();
        } catch (IOException broken) {
            log.warn("could not read session history file={} cause=\"{}\"", file, broken.toString());
        }
    }

    /// Decodes the file leniently. A full disk may have truncated a UTF-8 sequence, which would make
    /// `Files.readString` fail.
    private String text() throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /// Loads one line of the history file, and ignores it if it is invalid or a duplicate. A crash may leave a
    /// partial line. During a hot restart, the old and the new process may both write the same line.
    private void read(String line) {
        try {
            Session session = Json.readResponse(line.getBytes(StandardCharsets.UTF_8), Line.class)
                    .session();
            // COMPAT(c597d6f5): Earlier versions recorded only the name. The file is rewritten with the accounts after
            // it was read.
            past.putIfAbsent(session.id(), session.boundTo(users.accountOf(session.owner())));
        } catch (IOException | IllegalArgumentException broken) {
            log.warn("ignored an invalid line in the session history cause=\"{}\"", broken.toString());
        }
    }

    private void purgeExpired() {
        Instant oldest = time.instant().minus(RETENTION);
        Iterator<Session> each = past.values().iterator();
        while (each.hasNext()
                && each.next().state() instanceof Ended(var _, var at)
                && (past.size() > MAX_SESSIONS || at.isBefore(oldest))) each.remove();
    }

    private void rewrite() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Session session : past.values())
            lines.append(Json.text(Line.of(session))).append('\n');
        AtomicFile.replace(file, lines.toString().getBytes(StandardCharsets.UTF_8));
        linesInFile = past.size();
    }

    @Override
    public void close() {
        views.close();
    }

    /// One line of the history file.
    /// COMPAT(0.10.0): Older records lack `workspace`, `unopenedUntil` and `job`.
    /// @param end the shortened end reason; the full log is stored elsewhere
    /// @param choices the options selected for the session; absent in lines written by earlier versions.
    ///     COMPAT(cd1a2a9)
    private record Line(
            String id,
            String owner,
            String app,
            String name,
            String kind,
            String node,
            Instant since,
            Instant ended,
            EndParts end,
            @Nullable Map<String, String> choices,
            @Nullable String account,
            @Nullable String publishedApp,
            @Nullable String release,
            @Nullable Workspace workspace,
            @Nullable Instant unopenedUntil,
            @Nullable JobJson job) {
        static Line of(Session past) {
            Ended ended = (Ended) past.state();
            EndParts end = EndParts.of(ended.end());
            List<String> lines = end.lastLines();
            List<String> last = lines.subList(Math.max(0, lines.size() - MAX_LOG_LINES), lines.size());
            return new Line(
                    past.id().value(),
                    past.owner().ledgerOwner().value(),
                    past.app().value(),
                    past.key().name(),
                    past.kind().value(),
                    past.node().value(),
                    past.since(),
                    ended.at(),
                    new EndParts(
                            end.kind(),
                            truncate(end.text()),
                            end.status(),
                            last.stream().map(Line::truncate).toList(),
                            end.message() == null ? null : end.message().mapText(Line::truncate)),
                    past.spec().chosen().options(),
                    past.account().map(AccountId::value).orElse(null),
                    past.publishedApp().orElse(null),
                    past.spec().release().orElse(null),
                    ended.end().workspace().orElse(null),
                    PurposeJson.of(past.purpose()).unopenedUntil(),
                    PurposeJson.of(past.purpose()).job());
        }

        private static String truncate(String text) {
            return Excerpts.of(text, MAX_LINE_LENGTH);
        }

        Session session() {
            SessionKey key = new SessionKey(Owner.parse(owner), new AppId(app), name);
            return new Session(
                    new SessionId(id),
                    key,
                    new SessionSpec(
                            new PurposeJson(unopenedUntil, job).toPurpose(key),
                            new KindId(kind),
                            Resources.NONE,
                            new Selection(choices == null ? Map.of() : choices),
                            List.of(),
                            Optional.ofNullable(publishedApp),
                            Optional.ofNullable(release)),
                    new NodeName(node),
                    since,
                    new Ended(end.end().with(Optional.ofNullable(workspace)), ended),
                    Sharing.NONE,
                    Optional.ofNullable(account).map(AccountId::new));
        }
    }
}
