package org.carrel.base.http;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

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
