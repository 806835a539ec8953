package org.carrel.session.access;

import java.io.IOException;
import org.carrel.domain.route.Destination;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.session.access.Admission.Hindrance;

/// Everything the gateway answers by itself instead of carrying it to a workload. Runs on virtual threads; may block.
public interface Pages {
    /// pages and API on the portal's own host
    Answer portal(Request request) throws IOException, InterruptedException;

    /// our resources beside a session: `/.carrel/…` on its address
    Answer beside(Request request, Destination.Beside place) throws IOException, InterruptedException;

    /// our resources on a service's own host: `/.carrel/…`
    Answer besideService(Request request, Destination.BesideService place) throws IOException, InterruptedException;

    /// A request that was meant for a session's workload and can't be carried there. Navigations get a page that
    /// says why and what to do; fetches get problem+json; a WebSocket upgrade gets a status.
    Answer instead(Request request, Destination.InSession place, Hindrance hindrance)
            throws IOException, InterruptedException;
}
