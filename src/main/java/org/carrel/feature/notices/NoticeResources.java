package org.carrel.feature.notices;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.domain.access.AccessRule;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// What all users are told.
public final class NoticeResources {
    private final Notices notices;
    private final Audit audit;

    public NoticeResources(Notices notices, Audit audit) {
        this.notices = notices;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiWords.NOTICES, "listNotices", "List the notices that are currently shown to all users")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.ListOf(NoticeInfo.class),
                                "the response lists the current announcement first,"
                                        + " and then the notices from the settings file")
                        .by(_ -> ApiCall.json(200, new Items<>(infos(notices)))),
                Route.post(
                                ApiWords.NOTICES,
                                "announce",
                                "Show an announcement to all users, replacing the previous announcement")
                        .to(AccessRule.ADMIN)
                        .takes(NoticeInfo.class)
                        .answers(
                                200,
                                new Shape.Record(NoticeInfo.class),
                                "the announcement was saved and will appear on all gateways within seconds")
                        .fails(409, "this node does not have the gateway role")
                        .by(this::announce),
                Route.delete(
                                ApiWords.NOTICES,
                                "takeNoticeBack",
                                "Remove the current announcement; notices from the settings file remain")
                        .to(AccessRule.ADMIN)
                        .answers(204, new Shape.Nothing(), "the announcement was removed")
                        .fails(409, "this node does not have the gateway role")
                        .by(this::takeBack));
    }

    public static List<NoticeInfo> infos(Notices notices) {
        return notices.shown().stream().map(NoticeInfo::of).toList();
    }

    private Answer announce(ApiCall apiCall) throws IOException, InterruptedException {
        try {
            Notice notice = apiCall.body(NoticeInfo.class).notice();
            say(apiCall, Optional.of(notice));
            return ApiCall.json(200, NoticeInfo.of(notice));
        } catch (IllegalArgumentException senseless) {
            throw apiCall.refuse(400, String.valueOf(senseless.getMessage()));
        }
    }

    private Answer takeBack(ApiCall apiCall) throws IOException, InterruptedException {
        say(apiCall, Optional.empty());
        return Answer.empty(204);
    }

    private void say(ApiCall apiCall, Optional<Notice> notice) throws IOException, InterruptedException {
        try {
            notices.announce(notice);
        } catch (IllegalStateException unheard) {
            throw apiCall.refuse(409, String.valueOf(unheard.getMessage()));
        }
        audit.note(Entry.of(What.NOTICE, apiCall.asker().user(), Entry.OK)
                .with("text", notice.map(Notice::text).orElse(""))
                .asked(apiCall.head()));
    }
}
