package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.http.Header;

/// Rewrites the head of an app's response for the browser.
public final class ResponseRewrite {
    private static final byte[] VERSION = "HTTP/1.1 ".getBytes(ISO_8859_1);
    private static final byte[] CRLF = "\r\n".getBytes(ISO_8859_1);
    private static final byte[] CLOSE = "Connection: close\r\n".getBytes(ISO_8859_1);
    private static final byte[] CHUNKED = "Transfer-Encoding: chunked\r\n".getBytes(ISO_8859_1);
    private static final byte[] UPGRADE = "Connection: Upgrade\r\nUpgrade: ".getBytes(ISO_8859_1);
    private static final byte[] LENGTH = "Content-Length: ".getBytes(ISO_8859_1);

    /// Each JavaScript and CSS media type contains one of these. Source: MIME Sniffing, "JavaScript MIME type".
    private static final List<String> CODE_TYPES =
            List.of("javascript", "ecmascript", "jscript", "livescript", "text/css");

    private static final List<String> REPLACED_IF_COMPRESSED = List.of("etag", "accept-ranges");

    /// How a response is separated from the web origin that serves it. Source: HTML Living Standard, "Sandboxing".
    public enum Isolation {
        NONE(""),
        /// A page may run scripts, but gets a unique web origin.
        UNIQUE_ORIGIN("Content-Security-Policy: sandbox allow-scripts allow-forms allow-popups"
                + " allow-popups-to-escape-sandbox allow-downloads allow-modals\r\n"),
        /// The response can run nothing, and can store nothing in the browser for its origin. Scripts and style
        /// sheets become plain text, which `nosniff` forbids a page to use.
        DATA_ONLY("Content-Security-Policy: sandbox\r\nX-Content-Type-Options: nosniff\r\n"
                + "Vary: Sec-Fetch-Dest, Origin\r\n");

        private final String headerLines;

        Isolation(String headerLines) {
            this.headerLines = headerLines;
        }
    }

    private final UrlMapping mapping;
    private final Isolation isolation;
    private final Set<String> withheld;
    private final String addedLines;

    /// @param withheld the names of cookies that browsers must never receive
    /// @param added further headers for each response, which the caller must have validated
    public ResponseRewrite(UrlMapping mapping, Isolation isolation, Set<String> withheld, List<Header> added) {
        this.mapping = mapping;
        this.isolation = isolation;
        this.withheld = CookieFilter.normalizeNames(withheld);
        this.addedLines = added.stream()
                .map(it -> it.name() + ": " + it.value() + "\r\n")
                .collect(Collectors.joining("", isolation.headerLines, ""));
    }

    /// @param close whether the client's connection closes after this response
    /// @param addedBytes the number of bytes that the gateway adds to the body
    public void write(RawResponse response, boolean close, int addedBytes, ByteArrayBuilder out) {
        writeHead(response, false, out);
        writeFraming(response, addedBytes, out);
        if (close) out.add(CLOSE);
        out.add(CRLF);
    }

    /// Writes the head for a body that the gateway has compressed. The entity tag becomes weak and ranges are
    /// not offered, because both refer to the app's own bytes. Source: RFC 9110 8.8.3.3 and 14.3.
    public void writeCompressed(RawResponse response, boolean close, int length, ByteArrayBuilder out) {
        writeHead(response, true, out);
        HeaderFields fields = response.fields();
        for (int i = 0; i < fields.count(); i++)
            if (fields.hasName(i, "etag"))
                out.add(fields.valueStartsWith(i, "\"") ? "ETag: W/" : "ETag: ")
                        .add(fields.value(i))
                        .add(CRLF);
        out.add("Content-Encoding: gzip\r\nVary: Accept-Encoding\r\nAccept-Ranges: none\r\n");
        out.add(LENGTH).add(Integer.toString(length)).add(CRLF);
        if (close) out.add(CLOSE);
        out.add(CRLF);
    }

    /// Writes an interim response with status 100, 102 or 103.
    public void writeInterim(RawResponse response, ByteArrayBuilder out) {
        writeHead(response, false, out);
        out.add(CRLF);
    }

    /// @param protocol the protocol that the client and the app agreed on
    public void writeSwitch(RawResponse response, String protocol, ByteArrayBuilder out) {
        writeHead(response, false, out);
        out.add(UPGRADE).add(protocol).add(CRLF).add(CRLF);
    }

    private static void writeFraming(RawResponse response, int addedBytes, ByteArrayBuilder out) {
        if (response.isChunked()) out.add(CHUNKED);
        else if (response.contentLength() >= 0)
            out.add(LENGTH)
                    .add(Long.toString(response.contentLength() + addedBytes))
                    .add(CRLF);
    }

    private void writeHead(RawResponse response, boolean compressed, ByteArrayBuilder out) {
        byte[] from = response.bytes();
        out.clear().add(VERSION).add(from, 9, 12).add(' ');
        out.add(from, response.reasonStart(), response.reasonEnd()).add(CRLF);
        out.add(addedLines);
        HeaderFields fields = response.fields();
        int runStart = -1;
        int runEnd = -1;
        for (int i = 0; i < fields.count(); i++) {
            if (keeps(response, fields, i) && !(compressed && fields.isNamedAnyOf(i, REPLACED_IF_COMPRESSED))) {
                if (runStart < 0) runStart = fields.lineStart(i);
                runEnd = fields.lineEnd(i);
                continue;
            }
            if (runStart >= 0) out.add(from, runStart, runEnd);
            runStart = -1;
            rewriteField(fields, i, out);
        }
        if (runStart >= 0) out.add(from, runStart, runEnd);
    }

    private void rewriteField(HeaderFields fields, int i, ByteArrayBuilder out) {
        switch (fields.knownField(i)) {
            case LOCATION ->
                out.add("Location: ")
                        .add(mapping.rewriteLocation(fields.value(i)))
                        .add(CRLF);
            case CONTENT_TYPE -> {
                if (isForbiddenType(fields, i)) out.add("Content-Type: text/plain; charset=utf-8\r\n");
            }
            case SET_COOKIE -> {
                if (isolation == Isolation.DATA_ONLY) return;
                CookieFilter.rewriteSetCookie(fields.value(i), mapping, withheld)
                        .ifPresent(value -> out.add("Set-Cookie: ").add(value).add(CRLF));
            }
            default -> {}
        }
    }

    /// Searches the whole value, because a browser uses the last type of a comma-separated list.
    private boolean isForbiddenType(HeaderFields fields, int i) {
        if (isolation != Isolation.DATA_ONLY || fields.valueIs(i, "application/json")) return false;
        String value = fields.value(i).toLowerCase(Locale.ROOT);
        for (String type : CODE_TYPES) if (value.contains(type)) return true;
        return false;
    }

    private boolean keeps(RawResponse response, HeaderFields fields, int i) {
        KnownField knownField = fields.knownField(i);
        boolean kept = switch (knownField) {
            case LOCATION, SET_COOKIE, CONTENT_LENGTH, TRANSFER_ENCODING -> false;
            // This field could sign the user out if the portal and the sessions share a registrable domain.
            case CLEAR_SITE_DATA -> false;
            case CONTENT_TYPE -> !isForbiddenType(fields, i);
            case BROWSER_STATE -> isolation != Isolation.DATA_ONLY;
            case WHOLE_ORIGIN -> mapping.ownOrigin();
            default -> !knownField.isHopByHop();
        };
        return kept && !response.isListedInConnection(i);
    }
}
