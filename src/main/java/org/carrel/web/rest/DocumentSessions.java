package org.carrel.web.rest;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ProgressInfo;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BufferedFeed;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.session.access.Document;
import org.carrel.session.access.Documents;
import org.jspecify.annotations.Nullable;

/// COMPAT(0.10.0): Answers the session endpoints for documents, which had sessions until 0.10.0. A program sees a
/// session that is ready at once, but nothing runs and nothing is listed. Each method returns empty if the call is not
/// about a document that the caller may read.
public final class DocumentSessions {
    /// How long this gateway reports a stopped document as ended, for programs that wait for that state.
    private static final Duration ENDED_TIME = Duration.ofMinutes(1);

    private static final int MAX_STOPS = 1_000;

    private final Documents documents;
    private final SessionMapper mapper;
    private final NodeName node;
    private final InstantSource time;

    /// Oldest first, and guarded by this object.
    private final SequencedMap<Stop, Instant> stops = new LinkedHashMap<>();

    private record Stop(Owner user, SessionId id) {}

    /// The fields of `SessionInfo` that apply to a document.
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Info(
            String id,
            String app,
            String name,
            String owner,
            String node,
            String kind,
            String state,
            String url,
            Instant since,
            List<String> appOwners,
            int version,
            @Nullable Instant endedAt) {}

    public DocumentSessions(Documents documents, SessionMapper mapper, NodeName node, InstantSource time) {
        this.documents = documents;
        this.mapper = mapper;
        this.node = node;
        this.time = time;
    }

    Optional<Answer> start(ApiCall call, SessionKey key) {
        return switch (documents.open(call.caller(), key.app(), key.name())) {
            case Documents.Opened(var document) -> {
                forgetStop(new Stop(key.owner(), document.id()));
                document.recordVisit(key.owner(), call.head().remote());
                yield Optional.of(ApiCall.json(201, info(call, document, key.name()))
                        .with("Location", ApiProtocol.SESSIONS + "/" + document.id()));
            }
            case Documents.Refused(var reason) ->
                Optional.of(ProblemResponses.withCode(call.head(), 409, "impossible", reason));
            case Documents.NeedsSession() -> Optional.empty();
        };
    }

    Optional<Answer> show(ApiCall call) {
        return find(call).map(document -> ApiCall.json(200, info(call, document, document.name())));
    }

    Optional<Answer> stop(ApiCall call) {
        find(call).ifPresent(document -> rememberStop(new Stop(call.caller().user(), document.id())));
        return show(call);
    }

    Optional<Answer> log(ApiCall call) {
        return find(call).map(_ -> Answer.text(200, ""));
    }

    /// Returns a stream that ends after it has reported the state.
    Optional<Answer> events(ApiCall call) {
        return find(call).map(document -> {
            BufferedFeed<Answer.Event> feed = new BufferedFeed<>(() -> {});
            feed.replace(EventStreams.event("session", info(call, document, document.name())));
            feed.finish(EventStreams.event("progress", new ProgressInfo("ready", 0, null, null, null, null, null)));
            return new Answer.Events(feed);
        });
    }

    private Optional<Document> find(ApiCall call) {
        return Optional.of(call.pathParameter("id"))
                .filter(SessionId::isWellFormed)
                .flatMap(id -> documents.find(new SessionId(id)))
                .filter(it -> it.admits(call.caller()));
    }

    private Info info(ApiCall call, Document document, String name) {
        Owner user = call.caller().user();
        PortalAddress portal = mapper.portalOf(call.request());
        Optional<Instant> ended = recentStop(new Stop(user, document.id()));
        return new Info(
                document.id().value(),
                document.app().value(),
                name,
                user.value(),
                node.value(),
                "web",
                ended.isPresent() ? "ended" : "ready",
                mapper.addresses().get().addressOfDocument(document.id(), portal.scheme(), portal.authority()),
                document.published(),
                document.ownerNames(),
                document.version(),
                ended.orElse(null));
    }

    private synchronized void rememberStop(Stop stop) {
        stops.putLast(stop, time.instant());
        if (stops.size() > MAX_STOPS) stops.pollFirstEntry();
    }

    private synchronized void forgetStop(Stop stop) {
        stops.remove(stop);
    }

    private synchronized Optional<Instant> recentStop(Stop stop) {
        return Optional.ofNullable(stops.get(stop)).filter(at -> time.instant().isBefore(at.plus(ENDED_TIME)));
    }
}
