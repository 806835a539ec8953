package org.carrel.feature.environments;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.api.Me;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Routes;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.Principal;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.PasswordLocations;
import org.carrel.web.page.PortalLinks;
import org.jspecify.annotations.Nullable;

/// Serves the page of an app's environment, which makes all changes through the REST API.
public record EnvironmentPages(
        PageResponses responses,
        PortalLinks links,
        PasswordLocations passwords,
        AppCatalog catalog,
        Supplier<Audience> trusted) {
    private static final String PREFIX = "/environments/";
    /// The data for `environment.html`. The last three components are as in `AccountFacts`.
    record EnvironmentFacts(
            String title,
            Me me,
            String app,
            String appTitle,
            boolean mayChange,
            boolean supported,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "environment";
        }
    }

    public List<Routes.Row> routes() {
        return List.of(PageRoutes.page(PREFIX + "*", AccessRule.PAGE, this::show));
    }

    private Answer show(Request request, Principal who) {
        String name = request.head().path().substring(PREFIX.length());
        Optional<App> app = EnvironmentResources.managedApp(catalog, name, who);
        if (app.isEmpty()) return responses.notFound(request);
        return responses.page(
                request,
                new EnvironmentFacts(
                        responses.title(),
                        responses.me(request, who),
                        name,
                        app.get().title(),
                        AccessPolicy.mayChangeEnvironment(who, app.get(), trusted.get()),
                        EnvironmentCatalog.unsupportedReason(app.get()).isEmpty(),
                        passwords.of(who.person()),
                        passwords.reauthenticationUrl(who.person()),
                        links.isIsolated(request)));
    }
}
