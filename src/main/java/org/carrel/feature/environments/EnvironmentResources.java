package org.carrel.feature.environments;

import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.Digests;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.BodyTooLargeException;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// The REST routes of the apps' environments.
/// @param trusted supplies the users and groups in the settings section `environments`
public record EnvironmentResources(
        EnvironmentService service, AppCatalog catalog, Supplier<Audience> trusted, Audit audit) {
    /// Since renv 1.1, a lock file contains the whole description of each package.
    static final int MAX_FILE_BYTES = 4 << 20;
    private static final Pattern VERSION = Pattern.compile("[0-9]{1,4}(\\.[0-9]{1,4}){1,2}");
    private static final String NOT_FOUND = "the app does not exist, or you do not manage it";

    static String path(String app) {
        return ApiProtocol.ROOT + "/apps/" + app + "/environments";
    }

    public List<Route> routes() {
        String one = path("{app}") + "/{language}";
        return List.of(
                Route.get(path("{app}"), "listEnvironments", "List an app's environments")
                        .requires(AccessRule.USE)
                        .answersList(EnvironmentInfo.class, "one entry for each language")
                        .fails(404, NOT_FOUND)
                        .handledBy(this::list),
                Route.post(
                                one + "/builds",
                                "buildEnvironment",
                                "Build an app's environment from a renv.lock (language `r`) or a requirements.txt (`python`)")
                        .requires(AccessRule.PASSWORD_OR_SOCKET)
                        .fileBody("text/plain")
                        .parameter(
                                "version",
                                Route.Parameter.Type.TEXT,
                                "the version of R or Python that the app runs, if it is not the server's default")
                        .answers(202, EnvironmentBuildInfo.class, "the build has started")
                        .fails(404, NOT_FOUND)
                        .fails(409, "the app cannot have an environment")
                        .fails(503, "no server can run the build")
                        .handledBy(this::build),
                Route.get(
                                one + "/builds/{build}",
                                "readEnvironmentLog",
                                "Read the state and the log of an environment's newest build")
                        .requires(AccessRule.USE)
                        .parameter("first", Route.Parameter.Type.INTEGER, "the first line to return, starting at 0")
                        .parameter(
                                "wait",
                                Route.Parameter.Type.INTEGER,
                                "how long to wait for that line, from 0 to 5 seconds")
                        .answers(200, EnvironmentLog.class, "the build and its log")
                        .fails(404, "the app or the build was not found")
                        .handledBy(this::readLog),
                Route.delete(one, "removeEnvironment", "Remove an app's environment")
                        .requires(AccessRule.PASSWORD_OR_SOCKET)
                        .answersNoContent("new sessions start without the environment")
                        .fails(404, NOT_FOUND)
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(this::remove));
    }

    private Answer list(ApiCall call) {
        AppId app = app(call).id();
        return ApiCall.items(Stream.of(Language.values())
                .map(language -> EnvironmentInfo.of(language, service.get(app, language)))
                .toList());
    }

    private Answer build(ApiCall call) throws IOException, InterruptedException {
        App app = call.authorize(this::app);
        Language language = language(call);
        Optional<String> unsupported = EnvironmentCatalog.unsupportedReason(app);
        if (unsupported.isPresent())
            throw call.refuse(409, app.id() + " cannot have an environment, because " + unsupported.get());
        Optional<String> version = call.parameter("version");
        if (!version.stream().allMatch(VERSION.asMatchPredicate()))
            throw call.refuse(
                    400,
                    Message.of("environment.invalid-version", "version: must be a version number such as 4.3 or 3.12"));
        byte[] file = readFile(call);
        if (file.length == 0 || isRenvLock(file) != (language == Language.R))
            throw call.refuse(
                    400,
                    Message.of(
                            "environment.invalid-file",
                            "the file is not a valid {name}; choose another file",
                            language.fileName()));
        try {
            EnvironmentRecord.Build build = service.start(
                    app.id(), language, file, version, call.caller().user().toString());
            audit.note(auditEntry(call, "build")
                    .with("sha256", HexFormat.of().formatHex(Digests.sha256().digest(file))));
            return ApiCall.json(202, EnvironmentBuildInfo.of(language, build));
        } catch (IOException failed) {
            throw call.refuse(503, String.valueOf(failed.getMessage()));
        }
    }
    /// `ApiCall.file` is subject to the gateway's default limit, which is too low for a large lock file.
    private static byte[] readFile(ApiCall call) throws IOException {
        try {
            byte[] file = call.request().body(MAX_FILE_BYTES).readNBytes(MAX_FILE_BYTES + 1);
            if (file.length <= MAX_FILE_BYTES) return file;
        } catch (BodyTooLargeException _) {
            // The error is reported below.
        }
        throw call.refuse(
                413,
                Message.of(
                        "environment.too-large",
                        "the uploaded file is larger than the limit of {limit} bytes",
                        MAX_FILE_BYTES));
    }

    /// The builder would read any other JSON object as an empty list of packages, and that build would succeed.
    private static boolean isRenvLock(byte[] file) {
        try {
            return Json.readTree(file).path("Packages").isObject();
        } catch (IOException _) {
            return false;
        }
    }

    private Answer readLog(ApiCall call) throws IOException, InterruptedException {
        int first = call.number("first", 0, 0, Integer.MAX_VALUE);
        Duration wait = Duration.ofSeconds(call.number("wait", 0, 0, (int) PackageBuilder.MAX_WAIT.toSeconds()));
        return ApiCall.json(
                200,
                service.readLog(app(call).id(), language(call), call.pathParameter("build"), first, wait)
                        .orElseThrow(() ->
                                call.refuse(404, "the build was not found; it may have been replaced or removed")));
    }

    private Answer remove(ApiCall call) {
        try {
            service.remove(app(call).id(), language(call));
        } catch (WriteRefused refused) {
            throw call.refuse(409, String.valueOf(refused.getMessage()));
        }
        audit.note(auditEntry(call, "remove"));
        return Answer.empty(204);
    }

    private static Audit.Entry auditEntry(ApiCall call, String action) {
        return call.auditEntry(Audit.EventType.ENVIRONMENT)
                .with("app", call.pathParameter("app"))
                .with("language", call.pathParameter("language"))
                .with("action", action)
                .withRequest(call.head());
    }

    private App app(ApiCall call) {
        App app = managedApp(catalog, call.pathParameter("app"), call.caller())
                .orElseThrow(() -> call.refuse(404, NOT_FOUND));
        if (!AccessPolicy.mayChangeEnvironment(call.caller(), app, trusted.get()))
            throw call.refuse(
                    403,
                    "you may not change environments, because packages can read the files of the app's users;"
                            + " ask an administrator to make the change, or to add you to environments.users");
        return app;
    }

    static Optional<App> managedApp(AppCatalog catalog, String name, Principal who) {
        return catalog.ids().stream()
                .filter(id -> id.value().equals(name))
                .findFirst()
                .flatMap(catalog::definition)
                .filter(app -> app.audience().isManagedBy(who));
    }

    private static Language language(ApiCall call) {
        return Language.find(call.pathParameter("language"))
                .orElseThrow(() -> call.refuse(404, "the language must be r or python"));
    }
}
