package org.carrel.feature.users;

import java.util.List;
import org.carrel.api.Me;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.UserId;
import org.carrel.web.page.PageFacts;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.PasswordLocations;
import org.carrel.web.page.PortalLinks;
import org.jspecify.annotations.Nullable;

/// Serves `/people`, where administrators manage users.
public record PeoplePage(
        PageResponses responses, PortalLinks links, PasswordLocations passwords, UserAdministration users) {
    /// The data for `people.html`, where administrators manage users.
    /// @param mail whether invitations can be sent by email
    /// @param proxies the identity providers whose users also choose a password in Carrel
    /// @param password as in `AccountFacts`
    /// @param again the URL for re-authentication, or null if the user re-authenticates with a password. The page
    ///     appends the return path to this URL
    /// @param isolated whether the browser tab may keep the proof of a re-authentication for use on other pages
    ///     (ADR 12)
    record PeopleFacts(
            String title,
            Me me,
            boolean mail,
            List<String> proxies,
            String password,
            @Nullable String again,
            boolean isolated)
            implements PageFacts {
        @Override
        public String page() {
            return "people";
        }
    }

    public List<Routes.Row> routes() {
        return List.of(PageRoutes.page("/people", AccessRule.ADMIN_PAGE, this::people));
    }

    private Answer people(Request request, Principal principal) {
        List<String> proxies = users.service().passwordProviders().stream()
                .map(ProviderId::value)
                .sorted()
                .toList();
        UserId user = principal.person();
        return responses.page(
                request,
                new PeopleFacts(
                        responses.title(),
                        responses.me(request, principal),
                        users.invitationSender().isPresent(),
                        proxies,
                        passwords.of(user),
                        passwords.reauthenticationUrl(user),
                        links.isIsolated(request)));
    }
}
