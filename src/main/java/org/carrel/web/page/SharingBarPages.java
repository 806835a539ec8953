package org.carrel.web.page;

import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.web.api.ShareRequest;
import org.carrel.web.api.SharingInfo;
import org.carrel.domain.session.Session;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.web.rest.Problems;
import org.carrel.web.rest.SharingDesk.Offered;
import org.jspecify.annotations.Nullable;

/// What the bar does for a session's user about who else may use it: `/.carrel/share` makes a link, `/.carrel/unshare`
/// ends one or a stay, `/.carrel/answer` lets an administrator in or not.
final class SharingBarPages {
    private static final Set<String> PATHS = Set.of("/share", "/unshare", "/answer");
    private final PageContext means;

    SharingBarPages(PageContext means) {
        this.means = means;
    }

    static boolean are(String path) {
        return PATHS.contains(path);
    }

    /// @param user who goes; with neither: everybody, and all links
    /// @param link its id
    private record Unshare(@Nullable String user, @Nullable String link) {}

    private record Reply(@Nullable String user, boolean yes) {}

    /// @param user whose session it is
    Answer answer(Request request, String path, Session session, UserId user) throws IOException, InterruptedException {
        try {
            return switch (path) {
                case "/share" -> share(request, session, user);
                case "/answer" -> {
                    Reply reply = read(request, Reply.class);
                    if (reply.user == null) throw new IllegalArgumentException("user: is required");
                    yield change(request, session, user, new SharingChange.Answer(new UserId(reply.user), reply.yes));
                }
                default -> change(request, session, user, end(read(request, Unshare.class)));
            };
        } catch (Json.BadJson | IllegalArgumentException wrong) {
            return Problems.of(request.head(), 400, String.valueOf(wrong.getMessage()));
        }
    }

    private Answer share(Request request, Session session, UserId user)
            throws IOException, InterruptedException, Json.BadJson {
        ShareRequest wanted = read(request, ShareRequest.class);
        return switch (means.sharing().offer(session, user, wanted, means.portal(request.head()), request.head())) {
            case Offered.Link(var info) -> Answer.json(201, Json.bytes(info)).with("Cache-Control", "no-store");
            case Offered.Refused(var why) -> Problems.named(request.head(), 409, "not-shared", why);
        };
    }

    private static SharingChange end(Unshare wanted) {
        if (wanted.user != null) return new SharingChange.Dismiss(new UserId(wanted.user));
        return wanted.link != null ? new SharingChange.Withdraw(wanted.link) : new SharingChange.EndAll();
    }

    private Answer change(Request request, Session session, UserId user, SharingChange change)
            throws InterruptedException {
        return switch (means.sharing().change(session, user, change, request.head())) {
            case SharingAnswer.Done(var now) -> Answer.json(200, Json.bytes(SharingInfo.of(now.sharing())));
            case SharingAnswer.Refused(var why) -> Problems.named(request.head(), 409, "not-shared", why);
        };
    }

    private static <T> T read(Request request, Class<T> type) throws IOException, Json.BadJson {
        try (InputStream body = request.body()) {
            return Json.read(body.readNBytes(Json.MAX_REQUEST_BYTES + 1), type);
        }
    }
}
