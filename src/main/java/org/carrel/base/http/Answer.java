package org.carrel.base.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/// The HTTP response that a handler returns.
public sealed interface Answer {
    /// A response that is held entirely in memory. The listener adds `Content-Length` and `Date`.
    /// @param body the body, which must not be modified afterward
    record Whole(int status, List<Header> headers, byte[] body) implements Answer {
        public Whole {
            headers = List.copyOf(headers);
        }

        public Whole with(String name, String value) {
            List<Header> more = new ArrayList<>(headers);
            more.add(new Header(name, value));
            return new Whole(status, more, body);
        }
    }

    /// A stream of server-sent events, which lasts until the feed ends or the browser disconnects. The listener
    /// closes the feed, and sends a comment line after 15 seconds without an event.
    record Events(Feed<Event> feed) implements Answer {}

    /// A file of any size, which is streamed with status 200. Browsers always save the file and never display it.
    /// @param length the size in bytes, if it is known
    /// @param content writes the file; not called for a HEAD request. An exception aborts the response, so that the
    ///     client notices that the file is incomplete
    /// @param source is closed by the listener, also if the content is never written
    record Download(String fileName, String contentType, OptionalLong length, Content content, Closeable source)
            implements Answer {
        public static final String BINARY = "application/octet-stream";
        public static final Header SANDBOX =
                new Header("Content-Security-Policy", "default-src 'none'; sandbox allow-downloads");

        /// Writes a download. Writing blocks while the client is slow, and fails if the client has disconnected.
        @FunctionalInterface
        public interface Content {
            void writeTo(OutputStream out) throws IOException, InterruptedException;
        }

        public Download(String fileName, OptionalLong length, Content content, Closeable source) {
            this(fileName, fileName.endsWith(".zip") ? "application/zip" : BINARY, length, content, source);
        }

        public Download(String fileName, OptionalLong length, Content content) {
            this(fileName, length, content, () -> {});
        }

        /// Returns headers that keep an uploaded page or script from running on the portal's origin.
        public List<Header> headers() {
            return List.of(
                    new Header("Content-Type", contentType),
                    FileNames.disposition("attachment", fileName),
                    new Header("X-Content-Type-Options", "nosniff"),
                    SANDBOX,
                    new Header("Cross-Origin-Resource-Policy", "same-origin"),
                    new Header("Cache-Control", "no-store"),
                    new Header("X-Accel-Buffering", "no"));
        }
    }

    /// Passes a permitted request to the gateway's file server, which also answers if the file does not exist.
    /// @param path the end of the request's path, which is percent-encoded and starts with a slash
    /// @param isAllowed repeats the access decision during a transfer, without blocking
    /// @param headers additional headers for the response
    record File(ServedTree tree, String path, Use use, BooleanSupplier isAllowed, List<Header> headers)
            implements Answer {
        public enum Use {
            /// A browser shows the file and runs its scripts.
            PAGE,
            /// A browser saves the file, and no page can load it as a script or a style sheet.
            SANDBOXED,
            /// Like `SANDBOXED`, but with the real type, because no page can load a script with a key.
            WITH_KEY
        }

        public File(ServedTree tree, String path, Use use, BooleanSupplier isAllowed) {
            this(tree, path, use, isAllowed, List.of());
        }

        public File with(String name, String value) {
            List<Header> more = new ArrayList<>(headers);
            more.add(new Header(name, value));
            return new File(tree, path, use, isAllowed, more);
        }

        public File onlyWhile(BooleanSupplier condition) {
            return new File(tree, path, use, () -> condition.getAsBoolean() && isAllowed.getAsBoolean(), headers);
        }
    }

    /// @param name the event's name, or an empty string for an unnamed event
    /// @param data one line of JSON
    record Event(String name, String data) {}

    static Whole of(int status, String contentType, byte[] body) {
        return new Whole(status, List.of(new Header("Content-Type", contentType)), body);
    }

    static Whole text(int status, String text) {
        return of(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    static Whole html(int status, String html) {
        return of(status, "text/html; charset=utf-8", html.getBytes(StandardCharsets.UTF_8));
    }

    static Whole json(int status, byte[] json) {
        return of(status, "application/json", json);
    }

    static Whole empty(int status) {
        return new Whole(status, List.of(), new byte[0]);
    }

    /// @param location the target URL, which the caller must have validated
    static Whole redirect(int status, String location) {
        return empty(status).with("Location", location);
    }
}
