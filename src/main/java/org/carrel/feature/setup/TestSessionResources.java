package org.carrel.feature.setup;

import java.io.IOException;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestId;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Lets `carrel setup` start a session before any user can sign in. The session belongs to the reserved user of the
/// local socket, so it touches no person's files.
public record TestSessionResources(Starts starts) {
    static final String PATH = ApiProtocol.ROOT + "/test-sessions";

    @RequiredFields
    record TestSessionRequest(String app) {}

    @RequiredFields
    record TestSessionInfo(String id) {}

    public List<Route> routes() {
        return List.of(Route.post(PATH, "startTestSession", "Start a session of an app as a test")
                .requires(AccessRule.LOCAL_SOCKET)
                .requestBody(TestSessionRequest.class)
                .answers(200, TestSessionInfo.class, "the session is starting; stop it after the test")
                .fails(409, "the session cannot start; the 'detail' field says why")
                .handledBy(this::start));
    }

    private Answer start(ApiCall call) throws IOException, InterruptedException {
        SessionKey key;
        try {
            key = new SessionKey(
                    call.caller().user(),
                    new AppId(call.body(TestSessionRequest.class).app()),
                    "test");
        } catch (IllegalArgumentException invalid) {
            throw call.refuse(400, "app: must be the name of an app");
        }
        Session session = switch (starts.start(SessionRequest.now(key, new RequestId("test-" + RandomBytes.hex(8))))) {
            case StartResult.Granted(var started) -> started;
            case StartResult.Existing(var running) -> running;
            case StartResult.Full(var shortage, var _) -> throw call.refuse(409, shortage);
            case StartResult.Impossible(var reason) -> throw call.refuse(409, reason);
            case StartResult.Limited _ -> throw call.refuse(409, "the default quota does not allow this session");
            case StartResult.Waiting _, StartResult.Draining _ ->
                throw call.refuse(409, "no node accepts new sessions right now; run `carrel nodes` to see why");
        };
        return ApiCall.json(200, new TestSessionInfo(session.id().value()));
    }
}
