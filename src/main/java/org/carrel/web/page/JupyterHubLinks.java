package org.carrel.web.page;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.user.Principal;

/// Redirects JupyterHub's `/hub/user-redirect/PATH` to that path in the user's Jupyter session. Course pages contain
/// such links, mostly for nbgitpuller.
record JupyterHubLinks(PageResponses responses, AppCatalog catalog) {
    static final String PREFIX = "/hub/user-redirect/";

    /// The kind of app that these links open. An app that also has this name is preferred.
    private static final String JUPYTER = "jupyter";

    /// The user name in a link is dropped, because a shared link must open the reader's own session.
    private static final Pattern USER_PATH = Pattern.compile("(?:/hub)?/(?:user-redirect|user/[^/]+)(?:/(.*))?");

    private static final Pattern HUB_PAGE = Pattern.compile("/hub(/(home|login|spawn))?/?");

    /// Returns the portal's address for one of JupyterHub's other forms of link.
    static Optional<String> translate(Request request) {
        String path = request.head().path();
        if (HUB_PAGE.matcher(path).matches())
            return Optional.of(SafePath.orRoot(request.parameters().getOrDefault("next", "/")));
        Matcher link = USER_PATH.matcher(path);
        if (!link.matches()) return Optional.empty();
        String query = request.head().query();
        return Optional.of(link.replaceFirst(PREFIX + "$1") + (query.isEmpty() ? "" : "?" + query));
    }

    Answer redirect(Request request, Principal principal) {
        Optional<String> app = chooseApp(principal);
        if (app.isEmpty()) return responses.notFound(request);
        String path = request.head().path().substring(PREFIX.length());
        // Always ask, because the link can write to the home, and a sign-in hides which site it came from.
        return PageWriter.redirect(
                302,
                DeepLink.of(request.head().query(), true)
                        .appendTo(
                                "/app/" + app.get(),
                                DeepLink.ASK + "=1",
                                DeepLink.CARREL_TO + "=" + PortalLinks.encoded(path)));
    }

    private Optional<String> chooseApp(Principal principal) {
        List<String> names = catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app ->
                        app.kind().value().equals(JUPYTER) && app.service().isEmpty())
                .filter(app -> AccessPolicy.mayStart(principal, app))
                .map(app -> app.id().value())
                .sorted()
                .toList();
        return names.contains(JUPYTER) ? Optional.of(JUPYTER) : names.stream().findFirst();
    }
}
