package org.carrel.web.page;

import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.ProblemResponses;

/// Opens an app that gives each user a cloud instance instead of a session. Before the call, the portal checks that the
/// user may start the app and has deliberately requested it.
@FunctionalInterface
public interface MachineAppStarter {
    MachineAppStarter NONE =
            (request, _, _) -> ProblemResponses.of(request.head(), 404, "this server does not provide machines");

    Answer start(Request request, MachineApp app, UserId user) throws InterruptedException;
}
