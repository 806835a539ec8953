package org.carrel.feature.compat.shinyproxy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.AppInfo;
import org.carrel.base.json.Json;
import org.carrel.web.api.Problem;
import org.carrel.web.api.SessionInfo;
import org.carrel.web.api.StartRequest;
import org.carrel.domain.session.SessionId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;

/// The REST interface, asked in the name of whoever asks here.
record OwnApi(Handler handler) {
    /// It said no.
    static final class Refused extends Exception {
        private final transient Answer.Whole answer;

        Refused(Answer.Whole answer) {
            super("request refused with status " + answer.status());
            this.answer = answer;
        }

        int status() {
            return answer.status();
        }

        String detail() {
            try {
                String detail = Json.readAnswer(answer.body(), Problem.class).detail();
                return detail == null ? "refused" : detail;
            } catch (IOException unreadable) {
                return "refused";
            }
        }

        Optional<String> retryAfter() {
            return answer.headers().stream()
                    .filter(header -> header.name().equals("Retry-After"))
                    .map(header -> header.value())
                    .findFirst();
        }
    }

    /// @param begun it wasn't there before
    record Started(SessionInfo session, boolean begun) {}

    List<AppInfo> apps(Request by) throws IOException, InterruptedException, Refused {
        return Json.readItems(
                ask(by, "GET", ApiWords.APPS, Map.of(), new byte[0]).body(), AppInfo.class);
    }

    /// @param all everybody's, where an administrator asks
    List<SessionInfo> sessions(Request by, boolean all) throws IOException, InterruptedException, Refused {
        Map<String, String> parameters = all ? Map.of("all", "true") : Map.of();
        return Json.readItems(
                ask(by, "GET", ApiWords.SESSIONS, parameters, new byte[0]).body(), SessionInfo.class);
    }

    SessionInfo session(Request by, String id) throws IOException, InterruptedException, Refused {
        return about(by, "GET", id, "");
    }

    SessionInfo stop(Request by, String id) throws IOException, InterruptedException, Refused {
        return about(by, "DELETE", id, "");
    }

    SessionInfo extend(Request by, String id) throws IOException, InterruptedException, Refused {
        return about(by, "POST", id, "/extend");
    }

    Started start(Request by, String app, String name) throws IOException, InterruptedException, Refused {
        byte[] body = Json.bytes(StartRequest.of(app, name));
        Answer.Whole answer = ask(by, "POST", ApiWords.SESSIONS, Map.of(), body);
        return new Started(Json.readAnswer(answer.body(), SessionInfo.class), answer.status() == 201);
    }

    /// by id of the app
    Map<String, String> titles(Request by) throws IOException, InterruptedException, Refused {
        return apps(by).stream().collect(Collectors.toMap(AppInfo::id, AppInfo::title));
    }

    Proxy proxy(Request by, SessionInfo session) throws IOException, InterruptedException, Refused {
        return Proxy.of(session, titles(by));
    }

    private SessionInfo about(Request by, String method, String id, String what)
            throws IOException, InterruptedException, Refused {
        // what can't be an id must not become part of another path
        if (!SessionId.isWellFormed(id)) throw new Refused(Answer.empty(404));
        String path = ApiWords.SESSIONS + "/" + id + what;
        return Json.readAnswer(ask(by, method, path, Map.of(), new byte[0]).body(), SessionInfo.class);
    }

    private Answer.Whole ask(Request by, String method, String path, Map<String, String> parameters, byte[] body)
            throws IOException, InterruptedException, Refused {
        Answer answer = handler.answer(new OwnRequest(by, method, path, parameters, body));
        if (!(answer instanceof Answer.Whole whole))
            throw new IOException("internal error: expected a complete response but received a stream from " + path);
        if (whole.status() / 100 != 2) throw new Refused(whole);
        return whole;
    }
}
