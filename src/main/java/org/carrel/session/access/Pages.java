package org.carrel.session.access;

import java.io.IOException;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.route.Destination;
import org.carrel.session.access.Admission.ProxyFailure;

/// Serves all requests that the gateway does not forward to an app. The methods run on virtual threads and may block.
public interface Pages {
    /// Serves the pages and the API on the portal's host.
    Answer portal(Request request) throws IOException, InterruptedException;

    /// Serves Carrel's own resources under `/.carrel/…` at a session's address.
    Answer sessionResource(Request request, Destination.SessionResource destination)
            throws IOException, InterruptedException;

    /// Serves Carrel's own resources under `/.carrel/…` on a service's host.
    Answer serviceResource(Request request, Destination.ServiceResource destination)
            throws IOException, InterruptedException;

    /// Serves one of the toolbar's files at the address that all sessions share (ADR 159).
    /// @param path the path below `web/`
    default Answer sharedFile(Request request, String path) {
        return Answer.empty(404);
    }

    /// Responds to a request that cannot be forwarded to its session. A navigation gets a page that explains the
    /// problem, a fetch gets problem+json, and a WebSocket upgrade gets only a status.
    Answer proxyError(Request request, Destination.InSession destination, ProxyFailure failure)
            throws IOException, InterruptedException;

    /// Returns a page that makes the browser save a file. Unlike the other methods, this one must not block.
    /// @param languages the request's `Accept-Language` header
    default Answer.Whole download(String fileName, String url, String languages) {
        return Answer.redirect(302, url);
    }
}
