package org.carrel.web.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.AppInfo;
import org.carrel.web.api.ChoiceInfo;
import org.carrel.base.json.Items;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;

/// The catalogue, as far as the asker belongs to the audience of an app. Another app doesn't exist for them.
public final class AppResources {
    private final AppCatalog appCatalog;
    private final Sessions sessions;
    private final Starts starts;
    private final ChoiceMapper choices;

    public AppResources(AppCatalog appCatalog, Sessions sessions, Starts starts, ChoiceMapper choices) {
        this.appCatalog = appCatalog;
        this.sessions = sessions;
        this.starts = starts;
        this.choices = choices;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(ApiWords.APPS, "listApps", "List the apps that you can start")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.ListOf(AppInfo.class),
                                "the response lists the apps, in the same order as in the app catalog")
                        .by(this::list),
                Route.get(ApiWords.APPS + "/{id}", "getApp", "Get an app")
                        .to(AccessRule.USE)
                        .answers(200, new Shape.Record(AppInfo.class), "the app")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .by(this::one),
                Route.get(
                                ApiWords.APPS + "/{id}/choices",
                                "getChoices",
                                "List an app's startup options, with the estimated waiting time for each option")
                        .to(AccessRule.USE)
                        .parameter(
                                "chosen",
                                Type.TEXT,
                                "list the startup options that you have already selected,"
                                        + " as NAME=VALUE pairs. Example: size=large,r=4.5")
                        .answers(
                                200,
                                new Shape.ListOf(ChoiceInfo.class),
                                "the response lists the app's startup options, in the same order as in the settings file")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .by(this::choices),
                Route.get(ApiWords.APPS + "/{id}/logo", "getLogo", "Get an app's logo")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.Picture(),
                                "the response is the logo, as an SVG, PNG, JPEG or WebP image")
                        .fails(404, "the app does not exist, you do not have access to it, or it has no logo")
                        .by(this::logo));
    }

    /// @return the entry, when it exists and this asker belongs to its audience
    static Optional<Entry> entryFor(Principal asker, String id, AppCatalog appCatalog) {
        if (!AppId.isWellFormed(id)) return Optional.empty();
        return appCatalog.find(new AppId(id)).filter(entry -> AccessPolicy.mayStart(asker, entry.app()));
    }

    private Answer list(ApiCall apiCall) {
        return ApiCall.json(
                200,
                new Items<>(Stream.concat(
                                appCatalog.entries().stream()
                                        .filter(entry -> AccessPolicy.mayStart(apiCall.asker(), entry.app()))
                                        .map(entry -> info(entry, apiCall.asker())),
                                appCatalog.machines().stream()
                                        .filter(app -> app.audience().includes(apiCall.asker()))
                                        .map(this::info))
                        .toList()));
    }

    private Answer one(ApiCall apiCall) {
        return entryFor(apiCall.asker(), apiCall.name("id"), appCatalog)
                .map(entry -> info(entry, apiCall.asker()))
                .or(() ->
                        appCatalog.machine(apiCall.name("id"), apiCall.asker()).map(this::info))
                .map(info -> ApiCall.json(200, info))
                .orElseThrow(() -> apiCall.refuse(
                        404, "app not found; see " + ApiWords.APPS + " for the apps that you can start"));
    }

    private Answer choices(ApiCall apiCall) {
        App app = entryFor(apiCall.asker(), apiCall.name("id"), appCatalog)
                .orElseThrow(() ->
                        apiCall.refuse(404, "app not found; see " + ApiWords.APPS + " for the apps that you can start"))
                .app();
        Selection chosen = Chosen.by(apiCall, app);
        SessionKey key = new SessionKey(apiCall.asker().user(), app.id(), SessionKey.DEFAULT_NAME);
        return ApiCall.json(
                200,
                new Items<>(
                        choices.fold(app, apiCall.asker(), chosen, with -> Optional.of(starts.outlook(key, with)))));
    }

    private Answer logo(ApiCall apiCall) throws IOException {
        Logo logo = entryFor(apiCall.asker(), apiCall.name("id"), appCatalog)
                .map(entry -> entry.app().id())
                .or(() ->
                        appCatalog.machine(apiCall.name("id"), apiCall.asker()).map(MachineApp::id))
                .flatMap(appCatalog::logo)
                .orElseThrow(() -> apiCall.refuse(404, "this app has no logo"));
        // an SVG opened by itself is a page that could hold scripts
        return Answer.of(200, logo.type(), Files.readAllBytes(logo.file()))
                .with("Cache-Control", "private, max-age=300")
                .with("X-Content-Type-Options", "nosniff")
                .with("Content-Security-Policy", "sandbox; default-src 'none'; style-src 'unsafe-inline'");
    }

    /// Whether all that was asked for is of an app that the asker manages, who needn't be one of its users.
    static boolean isManaged(ApiCall apiCall, Optional<String> app, AppCatalog appCatalog) {
        return appCatalog.entries().stream()
                .map(Entry::app)
                .filter(each -> app.equals(Optional.of(each.id().value())))
                .anyMatch(each -> each.audience().isManagedBy(apiCall.asker()));
    }

    private AppInfo info(Entry entry, Principal asker) {
        App app = entry.app();
        Optional<String> obstacle = entry.obstacle().or(() -> tooLarge(app));
        Optional<Duration> usual = sessions.usualStart(new SessionKey(asker.user(), app.id(), SessionKey.DEFAULT_NAME));
        return new AppInfo(
                app.id().value(),
                app.kind().value(),
                app.title(),
                app.description(),
                "/app/" + app.id(),
                obstacle.isEmpty(),
                obstacle.orElse(null),
                logoUrl(app.id()),
                usual.map(Duration::toMillis).orElse(null),
                app.category().orElse(null),
                app.choices().offered().isEmpty()
                        ? null
                        : choices.fold(app, asker, Selection.NONE, _ -> Optional.empty()),
                app.audience().isManagedBy(asker) ? true : null,
                app.audience().sharing().administrators() ? true : null);
    }

    /// Where there is a choice, each option says so for itself.
    private Optional<String> tooLarge(App app) {
        return app.choices().offered().isEmpty() && starts.isTooLarge(app)
                ? Optional.of("this app needs more resources than any server has; ask an administrator")
                : Optional.empty();
    }

    private AppInfo info(MachineApp app) {
        return new AppInfo(
                app.id().value(),
                MachineApp.KIND,
                app.title(),
                app.description(),
                "/app/" + app.id(),
                true,
                null,
                logoUrl(app.id()),
                null,
                app.category().orElse(null));
    }

    private @Nullable String logoUrl(AppId app) {
        return appCatalog
                .logo(app)
                .map(_ -> ApiWords.APPS + "/" + app + "/logo")
                .orElse(null);
    }
}
