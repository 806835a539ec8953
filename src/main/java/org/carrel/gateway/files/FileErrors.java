package org.carrel.gateway.files;

import java.nio.charset.StandardCharsets;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;

/// The responses that the file server sends in place of a file: text for browsers, and JSON for programs.
public final class FileErrors {
    /// A browser keeps a service worker whose script is missing, so a withdrawn version would stay in control of
    /// the document's origin. Source: Service Workers, "Update".
    private static final Answer.Whole UNREGISTERING_WORKER = Answer.of(
                    200,
                    "text/javascript",
                    "skipWaiting(); onactivate = () => registration.unregister();\n".getBytes(StandardCharsets.UTF_8))
            .with("Cache-Control", "no-store");

    /// @param code the error code for Posit Connect's clients
    private record Body(int code, String error) {}

    private FileErrors() {}

    public static Answer.Whole notFound(FileRequest request) {
        if (request.isForPage() && request.isForServiceWorker) return UNREGISTERING_WORKER;
        return error(request, 404, "file not found");
    }

    public static Answer.Whole wrongMethod(FileRequest request) {
        return error(request, 405, "static content supports only GET and HEAD requests")
                .with("Allow", "GET, HEAD");
    }

    public static Answer.Whole unavailable(FileRequest request) {
        return error(request, 503, "this server does not have the files yet; try again in a moment")
                .with("Retry-After", "5");
    }

    public static Answer.Whole revoked(FileRequest request) {
        return error(request, 403, "your permissions changed while the request was in progress");
    }

    static Answer.Whole error(FileRequest request, int status, String message) {
        Answer.Whole answer = request.isForPage()
                ? Answer.text(status, status + ": " + message + "\n")
                : Answer.json(status, Json.bytes(new Body(status == 404 ? 4 : 1, message)));
        return answer.with("Content-Security-Policy", "sandbox").with("Cache-Control", "no-store");
    }
}
