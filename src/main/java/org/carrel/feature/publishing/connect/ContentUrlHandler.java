package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.auth.identity.SignedTokens;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.app.Published;
import org.carrel.domain.route.ContentPath;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.feature.publishing.content.ContentAccess;
import org.carrel.feature.publishing.content.ContentFiles;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.web.page.DeepLink;

/// Answers the requests below `/content/` that the gateway does not forward to an API's process:
/// * A browser is redirected to the URL that starts the app.
/// * A member of the audience with a key gets the files of static content. Public files need no key.
/// * A publishing client learns whether a version is built. That check needs no session, because every built version
///   has already passed a test start.
public final class ContentUrlHandler implements Handler {
    private final Publishing publishing;
    private final ConnectAuthenticator authenticator;
    private final ContentAccess access;
    private final ContentFiles files;

    /// @param wallTime the clock against which the timestamps of signed requests are checked
    public ContentUrlHandler(
            Publishing publishing,
            SignedTokens tokens,
            InstantSource wallTime,
            ContentAccess access,
            ContentFiles files) {
        this.publishing = publishing;
        this.authenticator = new ConnectAuthenticator(publishing, tokens, wallTime);
        this.access = access;
        this.files = files;
    }

    public static boolean handles(String path) {
        return ContentPath.parse(path).isPresent();
    }

    @Override
    public Answer answer(Request request) throws IOException, InterruptedException {
        ContentPath path = ContentPath.parse(request.head().path()).orElseThrow();
        try {
            return sandboxed(isBrowser(request, path) ? redirect(request.head(), path) : answerProgram(request, path));
        } catch (PublishRefusal refusal) {
            Answer.Whole error = ConnectResponses.error(refusal.status(), refusal.reason());
            return sandboxed(refusal.status() == 401 ? error.with("WWW-Authenticate", "Bearer") : error);
        }
    }

    /// A streamed file brings its own policy.
    private static Answer sandboxed(Answer answer) {
        Header sandbox = new Header("Content-Security-Policy", "sandbox");
        return answer instanceof Answer.Whole whole && !whole.headers().contains(sandbox)
                ? whole.with(sandbox.name(), sandbox.value())
                : answer;
    }

    /// A program that forgot its key gets an error instead of a sign-in page. The link that publishing clients print
    /// redirects any client, unless it leads to an API.
    private boolean isBrowser(Request request, ContentPath path) {
        if (ConnectAuthenticator.hasCredentials(request) || !isRead(request)) return false;
        return request.head().header("Accept").orElse("").contains("text/html")
                || isGuid(path)
                        && path.isRoot()
                        && access.find(path.name())
                                .flatMap(ContentAccess.Item::apiRelease)
                                .isEmpty();
    }

    private Answer redirect(RequestHead head, ContentPath path) throws PublishRefusal {
        // A name is not looked up, so that the response does not reveal which names exist.
        String start = !isGuid(path) && path.version().isEmpty()
                ? "/app/" + path.name()
                : startPath(
                        access.find(path.name())
                                .orElseThrow(ContentFiles::notFound)
                                .app(),
                        path);
        List<String> query = new ArrayList<>();
        if (!path.isRoot())
            query.add(DeepLink.CARREL_TO + "=" + URLEncoder.encode(path.rest().substring(1), StandardCharsets.UTF_8));
        if (!head.query().isEmpty()) query.add(head.query());
        return Answer.redirect(302, query.isEmpty() ? start : start + "?" + String.join("&", query));
    }

    private Answer answerProgram(Request request, ContentPath path)
            throws PublishRefusal, IOException, InterruptedException {
        Optional<ContentAccess.Item> open =
                findPublicFiles(path.name()).filter(it -> !it.app().isPin() || selectsLive(path, it.app()));
        if (open.isPresent() && !path.preview() && !ConnectAuthenticator.hasCredentials(request)) {
            String guid = open.get().app().guid();
            return file(
                    open.get(),
                    path,
                    Answer.File.Use.SANDBOXED,
                    () -> findPublicFiles(guid).isPresent());
        }
        Principal caller = authenticator.reader(request);
        Optional<ContentAccess.Item> item =
                access.find(path.name()).filter(it -> !path.preview() && access.admits(caller, it));
        if (item.isEmpty()) {
            if (!caller.hasScope(Scope.PUBLISH) || !path.isRoot()) throw ContentFiles.notFound();
            return status(publishing.find(authenticator.publisher(request), path.name()), request, path);
        }
        PublishedApp app = item.get().app();
        AppVersion version = builtVersion(app, path);
        if (!version.release().orElseThrow().isStatic()) return status(app, request, path);
        access.recordRead(caller, ConnectAuthenticator.keyOf(request), item.get(), version, path.rest());
        BooleanSupplier isAllowed = () ->
                access.find(app.guid()).filter(it -> access.admits(caller, it)).isPresent();
        return file(item.get(), path, Answer.File.Use.WITH_KEY, isAllowed)
                .with("Cross-Origin-Resource-Policy", "same-origin");
    }

    /// Earlier versions of a pin may date from when the pin was private.
    private static boolean selectsLive(ContentPath path, PublishedApp app) {
        return path.version().isEmpty()
                || app.history()
                        .version(path.version().getAsInt())
                        .equals(app.history().live());
    }

    private Optional<ContentAccess.Item> findPublicFiles(String name) {
        return access.find(name)
                .filter(it -> !access.needsKey(it))
                .filter(it -> it.app()
                        .history()
                        .live()
                        .flatMap(AppVersion::release)
                        .filter(Release::isStatic)
                        .isPresent());
    }

    private Answer.File file(ContentAccess.Item item, ContentPath path, Answer.File.Use use, BooleanSupplier isAllowed)
            throws PublishRefusal {
        AppVersion version = builtVersion(item.app(), path);
        if (!item.app().audienceMayRead(version)) throw ContentFiles.notFound();
        access.recordCall(item);
        return new Answer.File(files.current(item.app(), version), path.isRoot() ? "/" : path.rest(), use, isAllowed);
    }

    private static Answer status(PublishedApp app, Request request, ContentPath path) throws PublishRefusal {
        if (!isRead(request) || !path.isRoot())
            throw new PublishRefusal(
                    isRead(request) ? 404 : 405,
                    "only the live version of an API can be called, and only with an API key;"
                            + " open other apps in a browser");
        return ConnectResponses.ok(ConnectResponses.object()
                .put("version", builtVersion(app, path).number())
                .put("start", startPath(app, path)));
    }

    private static AppVersion builtVersion(PublishedApp app, ContentPath path) throws PublishRefusal {
        return selectedVersion(app, path)
                .or(app.history()::live)
                .filter(it -> it.release().isPresent())
                .orElseThrow(
                        () -> new PublishRefusal(503, "the app has not started; see the deployment log for the cause"));
    }

    private static String startPath(PublishedApp app, ContentPath path) throws PublishRefusal {
        return "/app/" + app.app()
                + selectedVersion(app, path).map(it -> "/" + it.previewName()).orElse("");
    }

    private static Optional<AppVersion> selectedVersion(PublishedApp app, ContentPath path) throws PublishRefusal {
        if (path.version().isEmpty()) return Optional.empty();
        return Optional.of(app.history().version(path.version().getAsInt()).orElseThrow(ContentFiles::notFound));
    }

    private static boolean isGuid(ContentPath path) {
        return Published.GUID.matcher(path.name()).matches();
    }

    private static boolean isRead(Request request) {
        return request.head().method().matches("GET|HEAD");
    }
}
