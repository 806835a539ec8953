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
import org.carrel.feature.users.Users;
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
    /// The pages of an app's managers.
    static final String APPS = "/apps/";

    private final PageContext means;
    private final Users users;
    private final PublishedPages published;

    UserPages(PageContext means, Users users, PublishedPages published) {
        this.means = means;
        this.users = users;
        this.published = published;
    }

    Answer home(Request request, Principal who) {
        boolean manages = means.catalogue().entries().stream()
                .anyMatch(it -> it.app().audience().isManagedBy(who));
        return page(request, new HomeFacts(means.title(), means.me(request, who), manages, published.concern(who)));
    }

    Answer cluster(Request request, Principal who) {
        return page(request, new ClusterFacts(means.title(), means.me(request, who)));
    }

    Answer history(Request request, Principal who) {
        return page(request, new HistoryFacts(means.title(), means.me(request, who), zone()));
    }

    Answer courses(Request request, Principal who) {
        return page(request, new PageFacts.CoursesFacts(means.title(), means.me(request, who)));
    }

    Answer usage(Request request, Principal who) {
        return page(request, new UsageFacts(means.title(), means.me(request, who), zone()));
    }

    Answer account(Request request, Principal who) {
        UserId user = who.person();
        return page(
                request,
                new AccountFacts(
                        means.title(),
                        means.me(request, who),
                        passwordOf(user),
                        again(user),
                        means.isIsolated(request),
                        published.concern(who)));
    }

    Answer published(Request request, Principal who) {
        return published.show(request, who, passwordOf(who.person()), again(who.person()));
    }

    Answer administration(Request request, Principal who) {
        return page(request, new AdminFacts(means.title(), means.me(request, who)));
    }

    Answer audit(Request request, Principal who) {
        return page(request, new PageFacts.AuditFacts(means.title(), means.me(request, who), zone()));
    }

    Answer pools(Request request, Principal who) {
        return page(request, new PoolsFacts(means.title(), means.me(request, who)));
    }

    Answer people(Request request, Principal who) {
        List<String> proxies = users.desk().passwordProviders().stream()
                .map(ProviderId::value)
                .sorted()
                .toList();
        UserId user = who.person();
        return page(
                request,
                new PeopleFacts(
                        means.title(),
                        means.me(request, who),
                        users.post().isPresent(),
                        proxies,
                        passwordOf(user),
                        again(user),
                        means.isIsolated(request)));
    }

    private Answer page(Request request, PageFacts facts) {
        return means.writer().page(request.head(), 200, facts);
    }

    private static String zone() {
        return UsageInfo.zone(ZoneId.systemDefault());
    }

    Answer managedApp(Request request, Principal who) {
        RequestHead head = request.head();
        String id = head.path().substring(APPS.length());
        Optional<App> managed = means.catalogue().entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.id().value().equals(id) && app.audience().isManagedBy(who))
                .findFirst();
        if (managed.isEmpty()) return means.absent(request);
        App app = managed.get();
        Optional<String> own = app.launching().published().map(it -> PublishedPages.pathOf(it.guid()));
        if (own.isPresent()) return PageWriter.redirect(302, own.get());
        String startUrl = head.scheme() + "://" + head.authority() + "/app/" + id;
        return means.writer()
                .page(
                        head,
                        200,
                        new AppFacts(
                                means.title(), means.me(request, who), id, app.title(), app.description(), startUrl));
    }

    private @Nullable String again(UserId user) {
        return users.desk()
                .user(user)
                .flatMap(RegisteredUser::subject)
                .map(subject -> subject.provider().value())
                .filter(_ -> users.desk().confirmsByRedirect(user))
                .map(provider -> ProviderPages.SIGN_IN + provider + "?anew&next=")
                .orElse(null);
    }

    private String passwordOf(UserId user) {
        if (users.file().find(user).isPresent()) return "file";
        if (users.desk().confirmsByRedirect(user)) return "elsewhere";
        Optional<RegisteredUser> registered = users.desk().user(user);
        if (registered.filter(it -> !users.desk().mayHavePassword(it)).isPresent()) return "elsewhere";
        return registered
                        .filter(it -> it.administered().passwordHash().isEmpty())
                        .isPresent()
                ? "none"
                : "here";
    }
}
