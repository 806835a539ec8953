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

/// Serves the list of a user's published apps and the page of each app. The pages make all changes through the REST
/// API.
public record PublishedPages(PageContext context, Publishing publishing) {
    public static final String LIST = "/published";

    public static String pathOf(String guid) {
        return LIST + "/" + guid;
    }

    /// Returns whether the portal links to these pages for this user.
    public boolean isRelevantTo(Principal principal) {
        return publishing.mayPublish(principal)
                || !publishing.managed(principal).isEmpty();
    }

    /// @param password as in `AccountFacts`
    /// @param reauthenticationUrl    as in `PeopleFacts`
    public Answer show(Request request, Principal principal, String password, @Nullable String reauthenticationUrl) {
        String path = request.head().path();
        Me me = context.me(request, principal);
        boolean mayPublish = publishing.mayPublish(principal);
        long maxBytes = publishing.maxBundleBytes();
        try {
            PageFacts facts = path.equals(LIST)
                    ? new PublishedListFacts(
                            context.title(),
                            me,
                            mayPublish,
                            maxBytes,
                            password,
                            reauthenticationUrl,
                            context.isIsolated(request))
                    : new PublishedAppFacts(
                            context.title(),
                            me,
                            guid(path, principal),
                            publishing.isPathMode(),
                            mayPublish,
                            maxBytes,
                            password,
                            reauthenticationUrl,
                            context.isIsolated(request));
            return context.writer().page(request.head(), 200, facts);
        } catch (PublishRefusal none) {
            return context.notFound(request);
        }
    }

    /// Resolves the app's GUID from the path. Further segments are ignored, because clients append `/access`,
    /// `/logs` or `/draft/…`.
    private String guid(String path, Principal principal) throws PublishRefusal {
        return publishing
                .find(principal, path.substring(LIST.length() + 1).split("/", 2)[0])
                .guid();
    }
}
