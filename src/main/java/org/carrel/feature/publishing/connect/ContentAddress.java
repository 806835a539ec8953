package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectAnswers.object;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// `/content/GUID/`, and `/content/GUID/_bundleID/` for one version. A browser is led to where the app starts. A client
/// asks here whether what it has deployed runs: no session is begun for it, since a version has started once before it
/// counts as built.
record ContentAddress(Publishing publishing, ClientProofs proofs) {
    private static final Pattern PATH =
            Pattern.compile("/content/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})(?:/_bundle([0-9]{1,9}))?/?");

    static boolean knows(String path) {
        return PATH.matcher(path).matches();
    }

    Answer.Whole answer(Request request) throws PublishRefusal {
        Matcher path = PATH.matcher(request.head().path());
        if (!path.matches() || !request.head().method().matches("GET|HEAD"))
            throw new PublishRefusal(405, "this URL only redirects to the app and does not support other requests");
        boolean isClient = ClientProofs.areOffered(request);
        PublishedApp app = isClient
                ? publishing.find(proofs.publisher(request), path.group(1))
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
        return ConnectAnswers.ok(object().put("version", built.number()).put("start", start));
    }

    private static Optional<AppVersion> preview(PublishedApp app, Matcher path) throws PublishRefusal {
        if (path.group(2) == null) return Optional.empty();
        return Optional.of(app.history()
                .version(Integer.parseInt(path.group(2)))
                .orElseThrow(() -> new PublishRefusal(404, "app version not found")));
    }
}
