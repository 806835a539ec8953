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
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.base.file.AtomicFile;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which sessions of this node have ended: whose, from when to when, and why. Kept for `KEPT`, and no more than
/// `MOST` of them, in a file with a line for each and in memory. What was nobody's is left out.
public final class SessionHistory implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionHistory.class);
    static final Duration KEPT = Duration.ofDays(31);
    static final int MOST = 10_000;
    private static final int LAST_LINES_MOST = 10;
    private static final int LINE_MOST = 300;

    private final Path file;
    private final UserStatuses users;
    private final InstantSource time;
    /// by the time of their end, the oldest first; guarded by this
    private final Map<SessionId, Session> past = new LinkedHashMap<>();
    private boolean isRead;
    private int linesInFile;
    private final ViewFollower views;

    /// @param views of this node
    /// @param file  in a directory that is there
    public SessionHistory(Views views, Path file, UserStatuses users, InstantSource time) {
        this.users = users;
        this.file = file;
        this.time = time;
        this.views = new ViewFollower("session-history", views, this::note);
    }

    public synchronized List<Session> find(HistoryQuery query) {
        read();
        List<Session> found =
                new ArrayList<>(past.values().stream().filter(query::wants).toList());
        return found.reversed().stream().limit(query.most()).toList();
    }

    private synchronized void note(View view) {
        read();
        for (Session session : view.sessions().values())
            if (session.state() instanceof Ended && isSomebodys(session.owner()) && !past.containsKey(session.id()))
                add(session);
    }

    private static boolean isSomebodys(Owner owner) {
        return !owner.is(Role.WARM) && !owner.is(Role.ITSELF) && !owner.is(Role.SHARED);
    }

    private void add(Session session) {
        Line line = Line.of(session);
        past.put(session.id(), line.session());
        try {
            if (linesInFile >= 2 * MOST) rewrite();
            else {
                Files.write(file, bytes(line), StandardOpenOption.APPEND);
                linesInFile++;
            }
        } catch (IOException full) {
            log.warn("could not write session history session={} cause=\"{}\"", session.id(), full.toString());
        }
    }

    private static byte[] bytes(Line line) {
        return (Json.text(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Only when first needed, so that no start waits for it.
    private void read() {
        forget();
        if (isRead) return;
        isRead = true;
        try {
            if (Files.exists(file)) text().lines().forEach(this::read);
            forget();
            rewrite();
        } catch (IOException broken) {
            log.warn("could not read session history file={} cause=\"{}\"", file, broken.toString());
        }
    }

    /// A letter may be cut where a disk was full, which would keep `Files.readString` from reading any.
    private String text() throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }

    /// A crash may have left half a line, and two programs the same one during a hot restart.
    private void read(String line) {
        try {
            Session session = Json.readAnswer(line.getBytes(StandardCharsets.UTF_8), Line.class)
                    .session();
            // Earlier versions recorded only the name. The file is rewritten with the accounts after it was read.
            past.putIfAbsent(session.id(), session.boundTo(users.accountOf(session.owner())));
        } catch (IOException | IllegalArgumentException broken) {
            log.warn("ignored an invalid line in the session history cause=\"{}\"", broken.toString());
        }
    }

    private void forget() {
        Instant oldest = time.instant().minus(KEPT);
        Iterator<Session> each = past.values().iterator();
        while (each.hasNext()
                && each.next().state() instanceof Ended(var _, var at)
                && (past.size() > MOST || at.isBefore(oldest))) each.remove();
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

    /// @param end     short: its log is kept elsewhere
    /// @param choices what was chosen for it; absent in lines of an earlier version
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
            @Nullable String release) {
        static Line of(Session past) {
            Ended ended = (Ended) past.state();
            EndParts end = EndParts.of(ended.end());
            List<String> lines = end.lastLines();
            List<String> last = lines.subList(Math.max(0, lines.size() - LAST_LINES_MOST), lines.size());
            return new Line(
                    past.id().value(),
                    past.owner().remembered().value(),
                    past.app().value(),
                    past.key().name(),
                    past.kind().value(),
                    past.node().value(),
                    past.since(),
                    ended.at(),
                    new EndParts(
                            end.kind(),
                            cut(end.text()),
                            end.status(),
                            last.stream().map(Line::cut).toList()),
                    past.chosen().options(),
                    past.account().map(AccountId::value).orElse(null),
                    past.publishedApp().orElse(null),
                    past.release().orElse(null));
        }

        private static String cut(String text) {
            return text.length() > LINE_MOST ? text.substring(0, LINE_MOST) + "…" : text;
        }

        Session session() {
            return new Session(
                    new SessionId(id),
                    new SessionKey(Owner.parse(owner), new AppId(app), name),
                    new KindId(kind),
                    Resources.NONE,
                    new NodeName(node),
                    since,
                    new Ended(end.end(), ended),
                    Sharing.NONE,
                    choices == null ? Selection.NONE : new Selection(choices),
                    List.of(),
                    Optional.ofNullable(account).map(AccountId::new),
                    Optional.ofNullable(publishedApp),
                    Optional.ofNullable(release));
        }
    }
}
