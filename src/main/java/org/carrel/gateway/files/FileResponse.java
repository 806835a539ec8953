package org.carrel.gateway.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.FileNames;
import org.carrel.base.http.Header;
import org.carrel.session.access.Pages;

/// The response to a request for a file that exists.
public sealed interface FileResponse {
    /// Sends all or a part of the file.
    record Content(int status, List<Header> headers, ByteRange range) implements FileResponse {}

    /// Sends something else.
    record Reply(Answer.Whole answer) implements FileResponse {}

    /// Evaluates the request's conditions in the order of RFC 9110 13.2.2.
    static FileResponse of(FileRequest request, ServedFile file, Pages pages) {
        Optional<Answer.Whole> link = request.isForPage() ? linkTo(file, request, pages) : Optional.empty();
        if (link.isPresent()) return new Reply(link.get().with("Cache-Control", "no-store"));
        if (request.requiresOtherVersion(file.tag))
            return new Reply(FileErrors.error(request, 412, "the file has changed; download the whole file again"));
        List<Header> headers = cacheHeaders(request, file);
        addTypeAndName(headers, request, file);
        if (request.hasVersion(file.tag)) return new Reply(new Answer.Whole(304, headers, new byte[0]));
        headers.addAll(request.target.headers());
        headers.add(file.isGzip ? new Header("Content-Encoding", "gzip") : new Header("Accept-Ranges", "bytes"));
        ByteRange range = request.rangeOf(file).orElse(null);
        if (range == null) return new Content(200, headers, new ByteRange(0, file.length));
        if (range.length() == 0)
            return new Reply(FileErrors.error(request, 416, "the requested range is outside the file")
                    .with("Content-Range", "bytes */" + file.length));
        headers.add(
                new Header("Content-Range", "bytes " + range.start() + "-" + (range.end() - 1) + "/" + file.length));
        return new Content(206, headers, range);
    }

    /// Leads a browser to another URL if relative links would break at this one, or if the window would stay empty.
    private static Optional<Answer.Whole> linkTo(ServedFile file, FileRequest request, Pages pages) {
        String name = request.name;
        if (name.equals(file.name) || name.endsWith("/")) return Optional.empty();
        if (!name.isEmpty()) return Optional.of(redirect(request, name.substring(name.lastIndexOf('/') + 1) + "/"));
        if (request.isNavigation && !file.type.isDisplayed())
            return Optional.of(pages.download(file.fileName(), relativeUrl(file.name), request.languages));
        return file.name.contains("/") ? Optional.of(redirect(request, file.name)) : Optional.empty();
    }

    private static Answer.Whole redirect(FileRequest request, String name) {
        return Answer.redirect(302, relativeUrl(name) + (request.query.isEmpty() ? "" : "?" + request.query));
    }

    private static String relativeUrl(String name) {
        return "./" + FileNames.encode(name).replace("%2F", "/");
    }

    /// Clients must ask each time, because the version and the audience can change. The tag of a compressed file is
    /// weak, so that no client continues that file with a range of the plain file.
    private static List<Header> cacheHeaders(FileRequest request, ServedFile file) {
        List<Header> headers = new ArrayList<>(16);
        boolean hasKey = request.target.use() == Answer.File.Use.WITH_KEY;
        headers.add(new Header("Cache-Control", hasKey ? "no-store" : "private, no-cache"));
        headers.add(new Header("ETag", file.isGzip ? "W/" + file.tag : file.tag));
        headers.add(new Header("Vary", "Accept-Encoding"));
        if (file.content.isEmpty()) headers.add(new Header("X-Accel-Buffering", "no"));
        return headers;
    }

    private static void addTypeAndName(List<Header> headers, FileRequest request, ServedFile file) {
        String type = switch (request.target.use()) {
            case PAGE -> file.typeWithCharset;
            case SANDBOXED -> file.type.isScriptOrStyle() ? "text/plain" : file.type.value();
            case WITH_KEY -> file.type.value();
        };
        headers.add(new Header("Content-Type", type));
        headers.add(new Header("X-Content-Type-Options", "nosniff"));
        if (!request.isForPage()) {
            headers.add(FileNames.disposition("attachment", file.fileName()));
            headers.add(Answer.Download.SANDBOX);
        } else if (request.name.isEmpty() && !file.type.isHtml()) {
            // Other URLs end with the name, and this header would override the `download` attribute of a link.
            headers.add(FileNames.disposition("inline", file.fileName()));
        }
    }
}
