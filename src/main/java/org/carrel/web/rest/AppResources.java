package org.carrel.web.rest;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;
import org.carrel.api.ChoiceInfo;
import org.carrel.base.http.Answer;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.session.access.Documents;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;

/// Provides the REST endpoints for the app catalog. If the caller has no access to an app, the endpoints treat the app
/// as nonexistent.
public record AppResources(
        AppCatalog appCatalog,
        Documents documents,
        Sessions sessions,
        Starts starts,
        ChoiceMapper choices,
        Predicate<App> runsJobs) {

    public List<Route> routes() {
        return List.of(
                Route.get(ApiProtocol.APPS, "listApps", "List the apps that you can start")
                        .requires(AccessRule.USE)
                        .answersList(
                                AppInfo.class, "the response lists the apps, in the same order as in the app catalog")
                        .handledBy(this::list),
                Route.get(ApiProtocol.APPS + "/{id}", "getApp", "Get an app")
                        .requires(AccessRule.USE)
                        .answers(200, AppInfo.class, "the app")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .handledBy(this::get),
                Route.get(
                                ApiProtocol.APPS + "/{id}/choices",
                                "getChoices",
                                "List an app's startup options, with the estimated waiting time for each option")
                        .requires(AccessRule.USE)
                        .parameter(
                                "chosen",
                                Type.TEXT,
                                "list the startup options that you have already selected,"
                                        + " as NAME=VALUE pairs. Example: size=large,r=4.5")
                        .answersList(
                                ChoiceInfo.class,
                                "the response lists the app's startup options, in the same order as in the settings file")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .handledBy(this::choices),
                Route.get(ApiProtocol.APPS + "/{id}/logo", "getLogo", "Get an app's logo")
                        .parameter("v", Type.TEXT, "ignored; a new value makes browsers load the image again")
                        .requires(AccessRule.USE)
                        .answers(200, new Shape.Image(), "the response is the logo, as an SVG, PNG, JPEG or WebP image")
                        .fails(404, "the app does not exist, you do not have access to it, or it has no logo")
                        .handledBy(this::logo));
    }

    /// Returns the app's catalog entry if the app exists and the caller may start it.
    static Optional<Entry> entryFor(Principal caller, String id, AppCatalog appCatalog) {
        if (!AppId.isWellFormed(id)) return Optional.empty();
        return appCatalog.find(new AppId(id)).filter(entry -> AccessPolicy.mayStart(caller, entry.app()));
    }

    private Answer list(ApiCall apiCall) {
        return ApiCall.items(Stream.concat(
                        appCatalog.entries().stream()
                                .filter(entry -> AccessPolicy.mayStart(apiCall.caller(), entry.app()))
                                .map(entry -> info(entry, apiCall.caller())),
                        appCatalog.machines().stream()
                                .filter(app -> app.audience().includes(apiCall.caller()))
                                .map(this::info))
                .toList());
    }

    private Answer get(ApiCall apiCall) {
        return entryFor(apiCall.caller(), apiCall.pathParameter("id"), appCatalog)
                .map(entry -> info(entry, apiCall.caller()))
                .or(() -> appCatalog
                        .machine(apiCall.pathParameter("id"), apiCall.caller())
                        .map(this::info))
                .map(info -> ApiCall.json(200, info))
                .orElseThrow(() -> apiCall.refuse(
                        404, "app not found; see " + ApiProtocol.APPS + " for the apps that you can start"));
    }

    private Answer choices(ApiCall apiCall) {
        App app = entryFor(apiCall.caller(), apiCall.pathParameter("id"), appCatalog)
                .orElseThrow(() -> apiCall.refuse(
                        404, "app not found; see " + ApiProtocol.APPS + " for the apps that you can start"))
                .app();
        Selection chosen = new SelectionParser(starts.choices()).parse(apiCall, app);
        SessionKey key = new SessionKey(apiCall.caller().user(), app.id(), SessionKey.DEFAULT_NAME);
        return ApiCall.items(choices.toInfo(
                app, starts.choices().availableTo(apiCall.caller(), app), chosen, with -> outlook(key, with)));
    }

    /// An engine has its own queue, so free capacity on its node does not mean that a session would start at once.
    private Optional<StartOutlook> outlook(SessionKey key, App app) {
        return Optional.of(starts.outlook(key, app))
                .filter(outlook -> !(app.runsOnEngine() && outlook instanceof StartOutlook.Available));
    }

    private Answer logo(ApiCall apiCall) throws IOException {
        Logo logo = entryFor(apiCall.caller(), apiCall.pathParameter("id"), appCatalog)
                .map(entry -> entry.app().id())
                .or(() -> appCatalog
                        .machine(apiCall.pathParameter("id"), apiCall.caller())
                        .map(MachineApp::id))
                .flatMap(appCatalog::logo)
                .orElseThrow(() -> apiCall.refuse(404, "this app has no logo"));
        return ApiCall.image(logo.type(), Files.readAllBytes(logo.file()));
    }

    /// Returns whether `app` names an app that the caller manages. A manager does not need permission to start the
    /// app.
    static boolean isManagedByCaller(ApiCall apiCall, Optional<String> app, AppCatalog appCatalog) {
        return appCatalog.entries().stream()
                .map(Entry::app)
                .filter(each -> app.equals(Optional.of(each.id().value())))
                .anyMatch(each -> each.audience().isManagedBy(apiCall.caller()));
    }

    private AppInfo info(Entry entry, Principal caller) {
        App app = entry.app();
        String documentId =
                documents.open(caller, app.id(), SessionKey.DEFAULT_NAME) instanceof Documents.Opened(var it)
                        ? it.id().value()
                        : null;
        Optional<Message> problem = entry.problem()
                .filter(_ -> !starts.canStartElsewhere(app))
                .or(() -> starts.missingEngine(app))
                .or(() -> capacityProblem(app))
                .filter(_ -> documentId == null);
        Choices available = starts.choices().availableTo(caller, app);
        Optional<Duration> typicalStartTime = sessions.typicalStartTime(
                        new SessionKey(caller.user(), app.id(), SessionKey.DEFAULT_NAME))
                .filter(_ -> documentId == null);
        return new AppInfo(
                app.id().value(),
                app.kind().value(),
                app.title(),
                app.display().description(),
                "/app/" + app.id(),
                problem.isEmpty(),
                problem.map(Message::text).orElse(null),
                logoUrl(app.id()),
                typicalStartTime.map(Duration::toMillis).orElse(null),
                app.display().category().orElse(null),
                app.choices().offered().isEmpty()
                        ? null
                        : choices.toInfo(app, available, available.options().defaults(), _ -> Optional.empty()),
                app.audience().isManagedBy(caller) ? true : null,
                app.audience().sharing().administrators() ? true : null,
                problem.map(Message::toField).orElse(null),
                documentId,
                appCatalog.runFailedAt(app.id()).orElse(null),
                runsJobs.test(app) ? true : null,
                appCatalog
                        .listing(app.id())
                        .map(it -> new AppInfo.ContentInfo(it.type(), it.owners(), it.updated()))
                        .orElse(null),
                app.engine().orElse(null),
                updateError(app, caller).orElse(null));
    }

    /// The cause can quote the output of the app's `prepare` command.
    private Optional<String> updateError(App app, Principal caller) {
        boolean showsCause = app.audience().isManagedBy(caller);
        return appCatalog.updateError(app.id()).map(it -> showsCause ? it : "an administrator can see the cause");
    }

    /// Returns an error message if no node is large enough for the app. If the app offers choices, such as the
    /// memory size, the result is always empty, because each option reports its own problem.
    private Optional<Message> capacityProblem(App app) {
        return app.choices().offered().isEmpty() && starts.isTooLarge(app)
                ? Optional.of(Message.of(
                        "start.too-large", "this app needs more resources than any server has; ask an administrator"))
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
                app.category().orElse(null),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private @Nullable String logoUrl(AppId app) {
        return appCatalog
                .logo(app)
                .map(logo -> ApiProtocol.APPS + "/" + app + "/logo"
                        + logo.version().map("?v="::concat).orElse(""))
                .orElse(null);
    }
}
