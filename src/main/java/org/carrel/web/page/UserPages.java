package org.carrel.web.page;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.web.PublishedPages;
import org.carrel.feature.usage.UsageInfo;
import org.carrel.feature.users.UserAdministration;
import org.carrel.web.page.PageFacts.AccountFacts;
import org.carrel.web.page.PageFacts.AdminFacts;
import org.carrel.web.page.PageFacts.AppFacts;
import org.carrel.web.page.PageFacts.ClusterFacts;
import org.carrel.web.page.PageFacts.HistoryFacts;
import org.carrel.web.page.PageFacts.HomeFacts;
import org.carrel.web.page.PageFacts.PeopleFacts;
import org.carrel.web.page.PageFacts.PoolsFacts;
import org.carrel.web.page.PageFacts.UsageFacts;
import org.jspecify.annotations.Nullable;

/// The portal pages that only show data to a signed-in user. `PortalPages` has checked each page's access rule.
final class UserPages {
    /// The path prefix of the pages for an app's managers.
    static final String APPS = "/apps/";

    private final PageContext context;
    private final UserAdministration users;
    private final PublishedPages published;

    UserPages(PageContext context, UserAdministration users, PublishedPages published) {
        this.context = context;
        this.users = users;
        this.published = published;
    }

    Answer home(Request request, Principal principal) {
        boolean manages = context.catalog().entries().stream()
                .anyMatch(it -> it.app().audience().isManagedBy(principal));
        return page(
                request,
                new HomeFacts(
                        context.title(), context.me(request, principal), manages, published.isRelevantTo(principal)));
    }

    Answer cluster(Request request, Principal principal) {
        return page(request, new ClusterFacts(context.title(), context.me(request, principal)));
    }

    Answer history(Request request, Principal principal) {
        return page(request, new HistoryFacts(context.title(), context.me(request, principal), zone()));
    }

    Answer courses(Request request, Principal principal) {
        return page(request, new PageFacts.CoursesFacts(context.title(), context.me(request, principal)));
    }

    Answer usage(Request request, Principal principal) {
        return page(request, new UsageFacts(context.title(), context.me(request, principal), zone()));
    }

    Answer account(Request request, Principal principal) {
        UserId user = principal.person();
        return page(
                request,
                new AccountFacts(
                        context.title(),
                        context.me(request, principal),
                        passwordLocation(user),
                        reauthenticationUrl(user),
                        context.isIsolated(request),
                        published.isRelevantTo(principal)));
    }

    Answer published(Request request, Principal principal) {
        return published.show(
                request, principal, passwordLocation(principal.person()), reauthenticationUrl(principal.person()));
    }

    Answer administration(Request request, Principal principal) {
        return page(request, new AdminFacts(context.title(), context.me(request, principal)));
    }

    Answer audit(Request request, Principal principal) {
        return page(request, new PageFacts.AuditFacts(context.title(), context.me(request, principal), zone()));
    }

    Answer pools(Request request, Principal principal) {
        return page(request, new PoolsFacts(context.title(), context.me(request, principal)));
    }

    Answer people(Request request, Principal principal) {
        List<String> proxies = users.service().passwordProviders().stream()
                .map(ProviderId::value)
                .sorted()
                .toList();
        UserId user = principal.person();
        return page(
                request,
                new PeopleFacts(
                        context.title(),
                        context.me(request, principal),
                        users.invitationSender().isPresent(),
                        proxies,
                        passwordLocation(user),
                        reauthenticationUrl(user),
                        context.isIsolated(request)));
    }

    private Answer page(Request request, PageFacts facts) {
        return context.writer().page(request.head(), 200, facts);
    }

    private static String zone() {
        return UsageInfo.zone(ZoneId.systemDefault());
    }

    Answer managedApp(Request request, Principal principal) {
        RequestHead head = request.head();
        String id = head.path().substring(APPS.length());
        Optional<App> managed = context.catalog().entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.id().value().equals(id) && app.audience().isManagedBy(principal))
                .findFirst();
        if (managed.isEmpty()) return context.notFound(request);
        App app = managed.get();
        Optional<String> own = app.launching().published().map(it -> PublishedPages.pathOf(it.guid()));
        if (own.isPresent()) return PageWriter.redirect(302, own.get());
        String startUrl = head.scheme() + "://" + head.authority() + "/app/" + id;
        return context.writer()
                .page(
                        head,
                        200,
                        new AppFacts(
                                context.title(),
                                context.me(request, principal),
                                id,
                                app.title(),
                                app.description(),
                                startUrl));
    }

    private @Nullable String reauthenticationUrl(UserId user) {
        return users.service()
                .user(user)
                .flatMap(RegisteredUser::subject)
                .map(subject -> subject.provider().value())
                .filter(_ -> users.service().confirmsByRedirect(user))
                .map(provider -> ProviderPages.SIGN_IN + provider + "?anew&next=")
                .orElse(null);
    }

    private String passwordLocation(UserId user) {
        if (users.file().find(user).isPresent()) return "file";
        if (users.service().confirmsByRedirect(user)) return "elsewhere";
        Optional<RegisteredUser> registered = users.service().user(user);
        if (registered.filter(it -> !users.service().mayHavePassword(it)).isPresent()) return "elsewhere";
        return registered
                        .filter(it -> it.administered().passwordHash().isEmpty())
                        .isPresent()
                ? "none"
                : "here";
    }
}
