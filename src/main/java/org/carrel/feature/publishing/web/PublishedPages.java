package org.carrel.feature.publishing.web;

import java.util.List;
import java.util.Optional;
import org.carrel.api.Me;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.PasswordLocations;
import org.carrel.web.page.PortalLinks;
import org.carrel.web.rest.Publishers;
import org.jspecify.annotations.Nullable;

/// Serves the list of a user's published apps and the page of each app. The pages make all changes through the REST
/// API.
public record PublishedPages(
        PageResponses responses, PortalLinks links, PasswordLocations passwords, Publishing publishing)
        implements Publishers {
    public static final String LIST = "/published";

    public static String pathOf(String guid) {
        return LIST + "/" + guid;
    }

    /// The data for `published.html`, which lists the user's published apps and explains how to publish.
    /// @param mostBytes the maximum size of an upload
    /// @param password as in `AccountFacts`
    /// @param again as in `AccountFacts`
    record PublishedListFacts(
            String title,
            Me me,
            boolean mayPublish,
            long mostBytes,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "published";
        }
    }

    /// The data for `publishedapp.html` at `/published/<guid>`. The app's owners and administrators can open that
    /// page. See also `PublishedListFacts`.
    /// @param pathMode whether sessions are served under the portal's host name instead of their own host names
    record PublishedAppFacts(
            String title,
            Me me,
            String guid,
            boolean pathMode,
            boolean mayPublish,
            long mostBytes,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "publishedapp";
        }
    }

    public List<Routes.Row> routes() {
        return List.of(
                PageRoutes.page(LIST, AccessRule.PAGE, this::show),
                PageRoutes.page(LIST + "/*", AccessRule.PAGE, this::show));
    }

    @Override
    public Optional<String> refusalReason(Principal principal) {
        try {
            publishing.requirePublisher(principal);
            return Optional.empty();
        } catch (PublishRefusal refused) {
            return Optional.of(refused.reason());
        }
    }

    @Override
    public Optional<String> managementPath(App app) {
        return app.launching().published().map(it -> pathOf(it.guid()));
    }

    @Override
    public boolean isRelevantTo(Principal principal) {
        return publishing.mayPublish(principal)
                || !publishing.managed(principal).isEmpty();
    }

    private Answer show(Request request, Principal principal) {
        String password = passwords.of(principal.person());
        String reauthenticationUrl = passwords.reauthenticationUrl(principal.person());
        String path = request.head().path();
        Me me = responses.me(request, principal);
        boolean mayPublish = publishing.mayPublish(principal);
        long maxBytes = publishing.maxBundleBytes();
        String title = responses.title();
        boolean pathMode = publishing.isPathMode();
        boolean isolated = links.isIsolated(request);
        if (path.equals(LIST))
            return responses.page(
                    request,
                    new PublishedListFacts(title, me, mayPublish, maxBytes, password, reauthenticationUrl, isolated));
        try {
            // Further segments are ignored, because clients append `/access`, `/logs` or `/draft/…`.
            String name = path.substring(LIST.length() + 1).split("/", 2)[0];
            String guid = publishing.find(principal, name).guid();
            PageFacts facts = new PublishedAppFacts(
                    title, me, guid, pathMode, mayPublish, maxBytes, password, reauthenticationUrl, isolated);
            return responses.page(request, facts);
        } catch (PublishRefusal none) {
            return responses.notFound(request);
        }
    }
}
