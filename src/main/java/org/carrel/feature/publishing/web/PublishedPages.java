package org.carrel.feature.publishing.web;

import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.api.Me;
import org.carrel.web.page.PageContext;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageFacts.PublishedAppFacts;
import org.carrel.web.page.PageFacts.PublishedListFacts;
import org.jspecify.annotations.Nullable;

/// The list of somebody's published apps, and the page of each. Their scripts do all by the REST interface.
public record PublishedPages(PageContext means, Publishing publishing) {
    public static final String LIST = "/published";

    public static String pathOf(String guid) {
        return LIST + "/" + guid;
    }

    /// Whether the portal leads this user there.
    public boolean concern(Principal who) {
        return publishing.mayPublish(who) || !publishing.managed(who).isEmpty();
    }

    /// @param password as in `AccountFacts`
    /// @param again    as in `PeopleFacts`
    public Answer show(Request request, Principal who, String password, @Nullable String again) {
        String path = request.head().path();
        Me me = means.me(request, who);
        boolean mayPublish = publishing.mayPublish(who);
        long most = publishing.mostBytes();
        try {
            PageFacts facts = path.equals(LIST)
                    ? new PublishedListFacts(
                            means.title(), me, mayPublish, most, password, again, means.isIsolated(request))
                    : new PublishedAppFacts(
                            means.title(),
                            me,
                            guid(path, who),
                            publishing.isPathMode(),
                            mayPublish,
                            most,
                            password,
                            again,
                            means.isIsolated(request));
            return means.writer().page(request.head(), 200, facts);
        } catch (PublishRefusal none) {
            return means.absent(request);
        }
    }

    /// Clients append `/access`, `/logs` or `/draft/…` to the address of an app's page.
    private String guid(String path, Principal who) throws PublishRefusal {
        return publishing
                .find(who, path.substring(LIST.length() + 1).split("/", 2)[0])
                .guid();
    }
}
