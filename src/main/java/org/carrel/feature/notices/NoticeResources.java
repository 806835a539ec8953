package org.carrel.feature.notices;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints for the notices that are shown to all users.
public record NoticeResources(Notices notices, Audit audit) {
    /// The API path for the notices that are shown to all users.
    public static final String NOTICES = ApiProtocol.ROOT + "/notices";

    public List<Route> routes() {
        return List.of(
                Route.get(NOTICES, "listNotices", "List the notices that are currently shown to all users")
                        .requires(AccessRule.USE)
                        .answersList(
                                NoticeInfo.class,
                                "the response lists the current announcement first,"
                                        + " and then the notices from the settings file")
                        .handledBy(_ -> ApiCall.items(notices.banners())),
                Route.post(
                                NOTICES,
                                "announce",
                                "Show an announcement to all users, replacing the previous announcement")
                        .requires(AccessRule.ADMIN)
                        .requestBody(NoticeInfo.class)
                        .answers(
                                200,
                                NoticeInfo.class,
                                "the announcement was saved and will appear on all gateways within seconds")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(this::announce),
                Route.delete(
                                NOTICES,
                                "takeNoticeBack",
                                "Remove the current announcement; notices from the settings file remain")
                        .requires(AccessRule.ADMIN)
                        .answersNoContent("the announcement was removed")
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
        audit.note(apiCall.auditEntry(EventType.NOTICE)
                .with("text", notice.map(Notice::text).orElse(""))
                .withRequest(apiCall.head()));
    }
}
