package org.carrel.gateway.files;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.gateway.http1.HeaderFields;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.StaticText;

/// The parts of a request that the file server needs. They are copied, because the event loop reuses its request.
/// A missing header is an empty string.
public final class FileRequest {
    public final Answer.File target;
    public final boolean isHead;

    /// The decoded path without its first slash.
    final String name;

    final String query;
    final String languages;
    final boolean acceptsGzip;
    final boolean isNavigation;
    final boolean isForServiceWorker;
    private final String range;
    private final String ifRange;
    private final String ifMatch;
    private final String ifNoneMatch;

    /// @param request a request whose path has passed `PathRules`, so that its escapes are valid
    public FileRequest(RawRequest request, Answer.File target) {
        HeaderFields fields = request.fields();
        this.target = target;
        isHead = request.isMethod("HEAD");
        name = nameOf(target.path());
        query = request.query();
        languages = fields.joinedValues("accept-language");
        acceptsGzip = StaticText.allowsGzip(request);
        isNavigation = request.isDocument() || request.isFrame();
        isForServiceWorker = fields.occurrences(KnownField.SERVICE_WORKER) > 0;
        range = isHead ? "" : fields.joinedValues("range");
        ifRange = fields.joinedValues("if-range");
        ifMatch = fields.joinedValues("if-match");
        ifNoneMatch = fields.joinedValues("if-none-match");
    }

    /// Repeated slashes after a folder count as one, as they do on the publisher's disk.
    static String nameOf(String path) {
        String name = path.substring(1);
        return decode(name.contains("//") ? name.replaceAll("/+", "/") : name);
    }

    private static String decode(String path) {
        return path.indexOf('%') < 0 ? path : URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    boolean isForPage() {
        return target.use() == Answer.File.Use.PAGE;
    }

    /// A weak tag never matches. Source: RFC 9110 13.1.1.
    boolean requiresOtherVersion(String tag) {
        return !ifMatch.isEmpty() && (!lists(ifMatch, tag) || ifMatch.contains("w/" + tag));
    }

    boolean hasVersion(String tag) {
        return lists(ifNoneMatch, tag);
    }

    private static boolean lists(String header, String tag) {
        return header.equals("*") || header.contains(tag);
    }

    /// Returns empty for the whole file. A resumed download must not join parts of two versions.
    Optional<ByteRange> rangeOf(ServedFile file) {
        boolean applies = !range.isEmpty() && (ifRange.isEmpty() || ifRange.equals(file.tag));
        return applies ? ByteRange.parse(range, file.length) : Optional.empty();
    }
}
