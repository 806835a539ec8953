package org.carrel.feature.notices;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Items;
import org.carrel.domain.access.AccessRule;
import org.carrel.web.api.ApiProtocol;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.Route.Shape;

/// Provides the REST endpoints for the notices that are shown to all users.
public final class NoticeResources {
    private final Notices notices;
    private final Audit audit;

    public NoticeResources(Notices notices, Audit audit) {
        this.notices = notices;
        this.audit = audit;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.NOTICES, "listNotices", "List the notices that are currently shown to all users")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.ListOf(NoticeInfo.class),
                                "the response lists the current announcement first,"
                                        + " and then the notices from the settings file")
                        .handledBy(_ -> ApiCall.json(200, new Items<>(notices.banners()))),
                Route.post(
                                ApiProtocol.NOTICES,
                                "announce",
                                "Show an announcement to all users, replacing the previous announcement")
                        .requires(AccessRule.ADMIN)
                        .requestBody(NoticeInfo.class)
                        .answers(
                                200,
                                new Shape.Record(NoticeInfo.class),
                                "the announcement was saved and will appear on all gateways within seconds")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(this::announce),
                Route.delete(
                                ApiProtocol.NOTICES,
                                "takeNoticeBack",
                                "Remove the current announcement; notices from the settings file remain")
                        .requires(AccessRule.ADMIN)
                        .answers(204, new Shape.Nothing(), "the announcement was removed")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(this::removeAnnouncement));
    }

    private Answer announce(ApiCall apiCall) throws IOException, InterruptedException {
        try {
            Notice notice = apiCall.body(NoticeInfo.class).notice();
            setAnnouncement(apiCall, Optional.of(notice));
            return ApiCall.json(200, NoticeInfo.of(notice));
        } catch (IllegalArgumentException invalid) {
            throw apiCall.refuse(400, String.valueOf(invalid.getMessage()));
        }
    }

    private Answer removeAnnouncement(ApiCall apiCall) throws IOException, InterruptedException {
        setAnnouncement(apiCall, Optional.empty());
        return Answer.empty(204);
    }

    private void setAnnouncement(ApiCall apiCall, Optional<Notice> notice) throws IOException, InterruptedException {
        try {
            notices.announce(notice);
        } catch (IllegalStateException notGateway) {
            throw apiCall.refuse(409, String.valueOf(notGateway.getMessage()));
        }
        audit.note(Entry.of(EventType.NOTICE, apiCall.caller().user(), Entry.OK)
                .with("text", notice.map(Notice::text).orElse(""))
                .withRequest(apiCall.head()));
    }
}
