package org.carrel.web.page;

import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import org.carrel.api.ShareRequest;
import org.carrel.api.SharingInfo;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.cluster.SharingAnswer;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ProblemResponses;
import org.carrel.web.rest.SharingService.OfferResult;
import org.jspecify.annotations.Nullable;

/// Handles the toolbar's sharing actions for a session's owner:
///
/// - `/.carrel/share` creates a sharing link.
/// - `/.carrel/unshare` revokes a link or removes a participant.
/// - `/.carrel/answer` approves or denies an administrator's request to join.
record ToolbarSharingPages(PortalLinks links, SessionActions actions) {
    private static final Set<String> PATHS = Set.of("/share", "/unshare", "/answer");

    static boolean handles(String path) {
        return PATHS.contains(path);
    }

    /// A request to stop sharing. If both fields are null, all participants and links are removed.
    /// @param user the participant to remove
    /// @param link the ID of the link to revoke
    private record Unshare(@Nullable String user, @Nullable String link) {}

    private record Reply(@Nullable String user, boolean yes) {}

    /// @param user the session's owner
    Answer answer(Request request, String path, Session session, UserId user) throws IOException, InterruptedException {
        try {
            return switch (path) {
                case "/share" -> share(request, session, user);
                case "/answer" -> {
                    Reply reply = read(request, Reply.class);
                    if (reply.user == null) throw new IllegalArgumentException("user: is required");
                    yield change(request, session, user, new SharingChange.Answer(new UserId(reply.user), reply.yes));
                }
                default -> change(request, session, user, toChange(read(request, Unshare.class)));
            };
        } catch (Json.BadJson | IllegalArgumentException wrong) {
            return ProblemResponses.of(request.head(), 400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer share(Request request, Session session, UserId user)
            throws IOException, InterruptedException, Json.BadJson {
        ShareRequest wanted = read(request, ShareRequest.class);
        return switch (actions.sharing()
                .offer(session, user, wanted, links.portalOrigin(request.head()), request.head())) {
            case OfferResult.Link(var info) ->
                Answer.json(201, Json.bytes(info)).with("Cache-Control", "no-store");
            case OfferResult.Refused(var reason) ->
                ProblemResponses.withCode(request.head(), 409, "not-shared", reason);
        };
    }

    private static SharingChange toChange(Unshare wanted) {
        if (wanted.user != null) return new SharingChange.Dismiss(new UserId(wanted.user));
        return wanted.link != null ? new SharingChange.Withdraw(wanted.link) : new SharingChange.EndAll();
    }

    private Answer change(Request request, Session session, UserId user, SharingChange change)
            throws InterruptedException {
        return switch (actions.sharing().change(session, user, change, request.head())) {
            case SharingAnswer.Done(var now) -> Answer.json(200, Json.bytes(SharingInfo.of(now)));
            case SharingAnswer.Refused(var reason) ->
                ProblemResponses.withCode(request.head(), 409, "not-shared", reason);
        };
    }

    private static <T> T read(Request request, Class<T> type) throws IOException, Json.BadJson {
        try (InputStream body = request.body()) {
            return Json.read(body.readNBytes(Json.MAX_REQUEST_BYTES + 1), type);
        }
    }
}
