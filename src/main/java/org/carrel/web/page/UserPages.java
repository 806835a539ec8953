package org.carrel.web.page;

import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.web.page.PageFacts.AccountFacts;
import org.carrel.web.page.PageFacts.AppFacts;
import org.carrel.web.page.PageFacts.HomeFacts;
import org.carrel.web.rest.Publishers;

/// The read-only portal pages for signed-in users. `PortalPages` checks a page's access rule before it calls the page's
/// handler.
/// @param expectStart prepares the node for a session start while the user chooses an app, without blocking
public record UserPages(
        PageResponses responses,
        PortalLinks links,
        AppCatalog catalog,
        PasswordLocations passwords,
        Publishers publishers,
        Runnable expectStart) {
    /// The path prefix of the pages for an app's managers.
    private static final String APPS = "/apps/";

    public List<Routes.Row> routes() {
        return List.of(
                PageRoutes.page("/", AccessRule.PAGE, this::home),
                PageRoutes.page("/cluster", AccessRule.PAGE, responses.plainPage("cluster")),
                PageRoutes.page("/history", AccessRule.PAGE, responses.reportPage("history")),
                PageRoutes.page("/account", AccessRule.PAGE, this::account),
                PageRoutes.page(APPS + "*", AccessRule.PAGE, this::managedApp),
                PageRoutes.page("/admin", AccessRule.ADMIN_PAGE, responses.plainPage("admin")),
                PageRoutes.page("/audit", AccessRule.ADMIN_PAGE, responses.reportPage("audit")));
    }

    private Answer home(Request request, Principal principal) {
        expectStart.run();
        return responses.page(request, new HomeFacts(responses.title(), responses.me(request, principal)));
    }

    private Answer account(Request request, Principal principal) {
        UserId user = principal.person();
        return responses.page(
                request,
                new AccountFacts(
                        responses.title(),
                        responses.me(request, principal),
                        passwords.of(user),
                        passwords.reauthenticationUrl(user),
                        links.isIsolated(request),
                        publishers.isRelevantTo(principal)));
    }

    private Answer managedApp(Request request, Principal principal) {
        RequestHead head = request.head();
        String id = head.path().substring(APPS.length());
        Optional<App> managed = catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.id().value().equals(id) && app.audience().isManagedBy(principal))
                .findFirst();
        if (managed.isEmpty()) return responses.notFound(request);
        App app = managed.get();
        Optional<String> own = publishers.managementPath(app);
        if (own.isPresent()) return PageWriter.redirect(302, own.get());
        String startUrl = head.scheme() + "://" + head.authority() + "/app/" + id;
        return responses.page(
                request,
                new AppFacts(
                        responses.title(),
                        responses.me(request, principal),
                        id,
                        app.title(),
                        app.display().description(),
                        startUrl));
    }
}
