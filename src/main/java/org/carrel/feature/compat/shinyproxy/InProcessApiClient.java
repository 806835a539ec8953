package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;
import org.carrel.api.Problem;
import org.carrel.api.SessionInfo;
import org.carrel.api.StartRequest;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.json.Json;
import org.carrel.domain.session.SessionId;
import org.carrel.web.rest.InProcessApiRequest;

/// Calls Carrel's REST API within this process, on behalf of the user who sent a ShinyProxy request.
record InProcessApiClient(Handler handler) {
    /// Thrown when the REST API responds with a status other than 2xx.
    static final class Refused extends Exception {
        private final transient Answer.Whole response;

        Refused(Answer.Whole response) {
            super("request refused with status " + response.status());
            this.response = response;
        }

        int status() {
            return response.status();
        }

        String detail() {
            try {
                String detail =
                        Json.readResponse(response.body(), Problem.class).detail();
                return detail == null ? "refused" : detail;
            } catch (IOException unreadable) {
                return "refused";
            }
        }

        Optional<String> retryAfter() {
            return response.headers().stream()
                    .filter(header -> header.name().equals("Retry-After"))
                    .map(header -> header.value())
                    .findFirst();
        }
    }

    /// The result of a start request.
    /// @param created true if the session is new, or false if it already existed
    record Started(SessionInfo session, boolean created) {}

    List<AppInfo> apps(Request request) throws IOException, InterruptedException, Refused {
        return Json.readItems(
                send(request, "GET", ApiProtocol.APPS, Map.of(), new byte[0]).body(), AppInfo.class);
    }

    /// Lists the caller's sessions.
    /// @param all whether to list the sessions of all users if the caller is an administrator
    List<SessionInfo> sessions(Request request, boolean all) throws IOException, InterruptedException, Refused {
        Map<String, String> parameters = all ? Map.of("all", "true") : Map.of();
        return Json.readItems(
                send(request, "GET", ApiProtocol.SESSIONS, parameters, new byte[0])
                        .body(),
                SessionInfo.class);
    }

    SessionInfo session(Request request, String id) throws IOException, InterruptedException, Refused {
        return sessionRequest(request, "GET", id, "");
    }

    SessionInfo stop(Request request, String id) throws IOException, InterruptedException, Refused {
        return sessionRequest(request, "DELETE", id, "");
    }

    SessionInfo extend(Request request, String id) throws IOException, InterruptedException, Refused {
        return sessionRequest(request, "POST", id, "/extend");
    }

    Started start(Request request, String app, String name) throws IOException, InterruptedException, Refused {
        byte[] body = Json.bytes(StartRequest.of(app, name));
        Answer.Whole response = send(request, "POST", ApiProtocol.SESSIONS, Map.of(), body);
        return new Started(Json.readResponse(response.body(), SessionInfo.class), response.status() == 201);
    }

    /// Returns the app titles, by app ID.
    Map<String, String> titles(Request request) throws IOException, InterruptedException, Refused {
        return apps(request).stream().collect(Collectors.toMap(AppInfo::id, AppInfo::title));
    }

    ShinyProxySession proxy(Request request, SessionInfo session) throws IOException, InterruptedException, Refused {
        return ShinyProxySession.of(session, titles(request));
    }

    private SessionInfo sessionRequest(Request request, String method, String id, String suffix)
            throws IOException, InterruptedException, Refused {
        // Reject malformed IDs, so that they cannot be used to reach a different API path.
        if (!SessionId.isWellFormed(id)) throw new Refused(Answer.empty(404));
        String path = ApiProtocol.SESSIONS + "/" + id + suffix;
        return Json.readResponse(
                send(request, method, path, Map.of(), new byte[0]).body(), SessionInfo.class);
    }

    private Answer.Whole send(Request request, String method, String path, Map<String, String> parameters, byte[] body)
            throws IOException, InterruptedException, Refused {
        Answer response = handler.answer(new InProcessApiRequest(request, method, path, parameters, body));
        if (!(response instanceof Answer.Whole whole))
            throw new IOException("internal error: expected a complete response but received a stream from " + path);
        if (whole.status() / 100 != 2) throw new Refused(whole);
        return whole;
    }
}
