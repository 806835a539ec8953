package org.carrel.feature.notices;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Latest;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.legacy.LegacyState;
import org.carrel.peer.rpc.NodeCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// COMPAT(c597d6f5): Imports and exchanges the administrator's announcement in the format of earlier Carrel versions.
///
/// Those versions store the announcement in one file, with a timestamp. Nodes long-poll each other for an announcement
/// with a higher timestamp. This node uses the record's revision as that timestamp.
public final class LegacyNotice implements LegacyState, LegacyCall<LegacyNotice.Request, LegacyNotice.Response> {
    public static final String PATH = "/v1/notice";
    /// Fetches the administrator's announcement, which gateways show to all users.
    public static final NodeCall<Request, Response> CALL =
            NodeCall.legacy(PATH, NodeCall.GATEWAYS, NodeCall.GATEWAYS, Request.class, Response.class);

    private static final Path FILE = Path.of("portal", "notice");
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Logger log = LoggerFactory.getLogger(LegacyNotice.class);

    private final ReplicatedStore store;
    private final ReplicatedMap<Announcement> records;

    /// @param at the timestamp of the announcement that the caller already has
    public record Request(long at, long waitMillis) {}

    /// @param notice absent if the announcement was withdrawn
    public record Response(String nodeId, long at, @Nullable NoticeInfo notice) {}

    private record Stored(long at, @Nullable NoticeInfo notice) {}

    public LegacyNotice(ReplicatedStore store, ReplicatedMap<Announcement> records) {
        this.store = store;
        this.records = records;
    }

    @Override
    public List<Path> files() {
        return List.of(FILE);
    }

    /// Imports the announcement. As in earlier versions, a damaged file does not prevent startup.
    @Override
    public void importFiles(Path stateDirectory) {
        Path file = stateDirectory.resolve(FILE);
        if (Files.notExists(file)) return;
        try {
            Stored stored = Json.readResponse(Files.readAllBytes(file), Stored.class);
            receive(stored.at(), Optional.ofNullable(stored.notice()));
        } catch (IOException damaged) {
            log.warn("ignored the announcement file because it could not be read file={}", file, damaged);
        }
    }

    public void receive(long at, Optional<NoticeInfo> notice) {
        Latest<Optional<NoticeInfo>> known = current();
        if (at < known.revision() || at == known.revision() && notice.equals(known.value())) return;
        // Earlier versions never break a tie, so this node's notice gets the next stamp.
        Latest<Optional<NoticeInfo>> next = at == known.revision()
                ? new Latest<>(at + 1, known.writer(), known.value())
                : new Latest<>(at, "legacy-" + notice.hashCode(), notice);
        records.merge(Map.of(Announcement.KEY, new Announcement(next)));
    }

    private Latest<Optional<NoticeInfo>> current() {
        return records.get(Announcement.KEY).orElse(Announcement.NONE).notice();
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(this);
    }

    @Override
    public String path() {
        return PATH;
    }

    @Override
    public Response handle(Caller caller, Request request) throws InterruptedException {
        Duration wait = Duration.ofMillis(Math.clamp(request.waitMillis(), 0, MAX_WAIT.toMillis()));
        Cursor now = store.changedKeys(List.of(records), Cursor.START, 1, Duration.ZERO)
                .next();
        if (current().revision() <= request.at()) store.changedKeys(List.of(records), now, 1, wait);
        Latest<Optional<NoticeInfo>> latest = current();
        return new Response(
                caller.me().value(), latest.revision(), latest.value().orElse(null));
    }

    @Override
    public Optional<Poll<Request, Response>> poll() {
        return Optional.of(new Poll<>() {
            @Override
            public Request nextRequest() {
                return new Request(current().revision(), MAX_WAIT.toMillis());
            }

            @Override
            public boolean receive(Response answer) {
                LegacyNotice.this.receive(answer.at(), Optional.ofNullable(answer.notice()));
                return false;
            }
        });
    }
}
