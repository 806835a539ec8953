package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectResponses.object;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// Serves `/content/GUID/` for an app and `/content/GUID/_bundleID/` for a specific version. Browsers are redirected to
/// the URL that starts the app.
///
/// Publishing clients request these URLs to verify a deployment. For them, the handler only checks that the version is
/// built. That check needs no session, because every built version has already passed a test start.
record ContentUrlHandler(Publishing publishing, ConnectAuthenticator authenticator) {
    private static final Pattern PATH =
            Pattern.compile("/content/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:/_bundle([0-9]{1,9}))?/?");

    static boolean handles(String path) {
        return PATH.matcher(path).matches();
    }

    Answer.Whole answer(Request request) throws PublishRefusal {
        Matcher path = PATH.matcher(request.head().path());
        if (!path.matches() || !request.head().method().matches("GET|HEAD"))
            throw new PublishRefusal(405, "this URL only redirects to the app and does not support other requests");
        boolean isClient = ConnectAuthenticator.hasCredentials(request);
        PublishedApp app = isClient
                ? publishing.find(authenticator.publisher(request), path.group(1))
                : publishing.byGuid(path.group(1)).orElseThrow(() -> new PublishRefusal(404, "app not found"));
        Optional<AppVersion> preview = preview(app, path);
        String start =
                "/app/" + app.app() + preview.map(it -> "/" + it.previewName()).orElse("");
        String query = request.head().query();
        if (!isClient) return Answer.redirect(302, query.isEmpty() ? start : start + "?" + query);
        AppVersion built = preview.or(app.history()::live)
                .filter(it -> it.release().isPresent())
                .orElseThrow(
                        () -> new PublishRefusal(503, "the app has not started; see the deployment log for the cause"));
        return ConnectResponses.ok(object().put("version", built.number()).put("start", start));
    }

    private static Optional<AppVersion> preview(PublishedApp app, Matcher path) throws PublishRefusal {
        if (path.group(2) == null) return Optional.empty();
        return Optional.of(app.history()
                .version(Integer.parseInt(path.group(2)))
                .orElseThrow(() -> new PublishRefusal(404, "app version not found")));
    }
}
